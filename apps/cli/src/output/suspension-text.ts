import type { Job } from '@synod/client';
import { awaitedEntry, awaitedMessageText, isSelect, sourcesText, suspensionText } from '@synod/wire/display';
import { counted } from '../text/counted.js';
import { shellWord } from '../text/shell-word.js';
import { signalCommand } from './signal-text.js';
import { localTime, shortLocalTime } from './times.js';

type Entry = NonNullable<Job['journal']>['entries'][number];

/** Returns the lines of `job show` that name a job's caller, and say what its suspended handler waits for. */
export function callerAndWaitLines(job: Job): [string, string][] {
  const { calledBy } = job;
  const entry = awaitedEntry(job);
  const lines: [string, string][] = [];
  if (calledBy !== undefined) lines.push(['called by', `job ${calledBy.jobId}, in its call ${calledBy.name}`]);
  if (entry !== undefined) lines.push(['waits for', waitText(job, entry)]);
  return lines;
}

/** Names the wait of a suspended job in a few words, for a list. Returns undefined for other jobs. */
export function suspensionTag(job: Job): string | undefined {
  const entry = awaitedEntry(job);
  if (entry === undefined) return undefined;
  const text = suspensionText(entry);
  if (entry.kind === 'sleep') return `${text}, until ${shortLocalTime(job.waitsUntilMs)}`;
  return entry.kind === 'step' ? `${text} at ${shortLocalTime(job.waitsUntilMs)}` : text;
}

function waitText(job: Job, entry: Entry): string {
  const { jobId, waitsUntilMs } = job;
  const { name, kind, prompt, children, topics = [], tries = 0 } = entry;
  const until = waitsUntilMs ? `, until ${localTime(waitsUntilMs)}` : '';
  if (kind === 'sleep') return `the end of the sleep ${name}${until}\nto end it now: synod job retry ${jobId}`;
  if (kind === 'step') return `try ${tries + 1} of the step ${name}${until}\nto try it now: synod job retry ${jobId}`;
  if (kind === 'receive') {
    return `${awaitedMessageText(entry)}, in ${name}${until}\n${sendCommand(jobId, topics[0] ?? 'TOPIC')}`;
  }
  if (isSelect(entry)) {
    return [`${sourcesText(entry)}, in ${name}${until}`, ...selectCommands(job, entry)].join('\n');
  }
  if (kind === 'signal') {
    const question = prompt === '' ? '' : `: ${JSON.stringify(prompt)}`;
    return `the signal ${name}${question}${until}\n${signalCommand(`${jobId}.${name}`)}`;
  }
  const unfinished = children.filter(({ state }) => state === undefined);
  const [first] = unfinished;
  const advice = first?.jobId ? `\nsee: synod job explain ${first.jobId}` : '';
  return `the call ${name}, with ${counted(unfinished.length, 'unfinished job', 'unfinished jobs')}${advice}`;
}

/** Returns the commands that end a select, or that say what holds its first call. */
function selectCommands({ jobId, journal }: Job, { signals = [], topics, calls = [] }: Entry): string[] {
  const calledJobId = journal?.entries.find(({ name }) => name === calls[0])?.children[0]?.jobId;
  return [
    ...signals.map((name) => signalCommand(`${jobId}.${name}`)),
    ...topics.slice(0, 1).map((topic) => sendCommand(jobId, topic)),
    ...(calledJobId ? [`see: synod job explain ${calledJobId}`] : []),
  ];
}

function sendCommand(jobId: string, topic: string): string {
  return `synod job send ${jobId} ${shellWord(topic)} [--data JSON]`;
}
