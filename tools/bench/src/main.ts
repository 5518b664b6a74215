import { writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { InformationRequested, UsageError, defineOptions, nearestName, option, suggestionText } from '@synod/config';
import { cleanUpOnSignals } from '@synod/e2e';
import { GROUPINGS } from './counts/summary.js';
import { formatMarkdown } from './markdown.js';
import { LANGUAGES, QUEUE_KINDS } from './ordinary/contender.js';
import { brokenBounds, formatRows } from './report.js';
import { measure, SCENARIOS } from './scenarios.js';
import { STALL_CASE_NAMES } from './stalls/stalls.js';

const OPTIONS = defineOptions({
  name: 'bench [scenario…]',
  summary:
    'Measures Synod on this machine: real processes, three coordinators that flush before they answer.\n\nScenarios:\n' +
    Object.entries(SCENARIOS)
      .map(([name, { summary, byDefault }]) => `  ${name.padEnd(10)} ${summary}${byDefault ? ' (default)' : ''}`)
      .join('\n'),
  options: {
    rounds: option.integer({
      summary: 'Rounds of each scenario; medians are shown',
      default: 5,
      min: 1,
      max: 100,
      unit: 'rounds',
    }),
    jobs: option.integer({
      summary: 'Jobs per round',
      defaultText: '10000; python 2000; celery 800; fair 2000',
      min: 400,
      max: 10_000_000,
      unit: 'jobs',
    }),
    warmUp: option.integer({
      summary: 'life, peers: jobs that each cluster finishes before anything is measured; many, as memory fills first',
      default: 60_000,
      min: 0,
      max: 10_000_000,
      unit: 'jobs',
    }),
    beside: option.string({
      summary:
        'life, workflow, ordinary, peers, single, timeline, counts, python, breadth, durable, failover, restart, disaster, stalls: another built checkout of Synod, to be measured beside this one',
      valueName: 'dir',
    }),
    backlogMs: option.integer({
      summary: 'ordinary: about how long each backlog lasts',
      default: 1_000,
      min: 100,
      max: 60_000,
      unit: 'ms',
    }),
    language: option.choice({ summary: 'ordinary, fair: the only language to measure', choices: LANGUAGES }),
    queueKind: option.choice({ summary: 'ordinary: the only kind of queue to measure', choices: QUEUE_KINDS }),
    jobMs: option.integer({
      summary: 'ordinary, fair: how long each job waits',
      defaultText: '5 and 50',
      min: 1,
      max: 1_000,
      unit: 'ms',
    }),
    roundTripMs: option.integer({
      summary: 'ordinary: the delay that is added to each round trip between two processes',
      defaultText: '0 and 1',
      min: 0,
      max: 50,
      unit: 'ms',
    }),
    plainSeconds: option.integer({
      summary: 'peers: how long each system gets plain submissions in a round',
      default: 2,
      min: 1,
      max: 600,
      unit: 'seconds',
    }),
    loneJobs: option.integer({
      summary: 'peers: jobs per round whose latency is measured on an idle system',
      default: 30,
      min: 1,
      max: 10_000,
      unit: 'jobs',
    }),
    calls: option.integer({
      summary: 'single, timeline: submissions in a loop; half as many jobs warm up or are awaited, a tenth come alone',
      default: 1_000,
      min: 10,
      max: 1_000_000,
      unit: 'calls',
    }),
    coordinators: option.integer({
      summary: 'ordinary, fair, single, timeline, counts, celery, durable, stalls: the size of the cluster',
      defaultText: '1 and 3; stalls 1',
      min: 1,
      max: 5,
      unit: 'coordinators',
    }),
    commands: option.integer({
      summary: 'peers: commands per round',
      default: 1_000,
      min: 10,
      max: 1_000_000,
      unit: 'commands',
    }),
    processes: option.integer({
      summary: 'python: processes that run handlers, in each system',
      default: 2,
      min: 1,
      max: 256,
      unit: 'processes',
    }),
    minutes: option.integer({
      summary: 'soak: how long the work runs; with less than 120, some stores still fill in the second half',
      default: 120,
      min: 1,
      max: 10_080,
      unit: 'minutes',
    }),
    kills: option.integer({
      summary: 'notifications: kills of the leader',
      default: 50,
      min: 1,
      max: 10_000,
      unit: 'kills',
    }),
    faultSeconds: option.integer({
      summary: 'failover: how long each of the four faults is repeated',
      default: 30,
      min: 1,
      max: 3_600,
      unit: 'seconds',
    }),
    backlogJobs: option.integer({
      summary: 'restart, flood, disaster, sleepers: separate jobs that wait',
      default: 1_000_000,
      min: 1_000,
      max: 10_000_000,
      unit: 'jobs',
    }),
    docs: option.string({
      summary: 'placement: also writes the plots, and the tables of placement.md, in this directory',
      valueName: 'dir',
    }),
    outputMib: option.integer({
      summary: 'output: how much the job prints',
      default: 1_024,
      min: 1,
      max: 1_048_576,
      unit: 'MiB',
    }),
    files: option.integer({
      summary: 'large: files that are submitted',
      default: 20,
      min: 1,
      max: 150,
      unit: 'files',
    }),
    case: option.choice({ summary: 'stalls: the only case to measure', choices: STALL_CASE_NAMES }),
    scale: option.integer({
      summary: 'stalls: the multiple of the usual size to measure',
      defaultText: '1 and 3',
      min: 1,
      max: 10,
      unit: 'times',
    }),
    statePercent: option.integer({
      summary: 'holds: the share of the full state to build',
      default: 100,
      min: 1,
      max: 100,
      unit: 'percent',
    }),
    by: option.choice({ summary: 'counts: also lists where the calls are', choices: GROUPINGS }),
    record: option.boolean({ summary: 'counts: records the counts that later runs must not exceed by much' }),
    markdown: option.boolean({ summary: 'Also prints the comparisons as Markdown tables' }),
    json: option.string({
      summary: 'Also writes the rows {scenario, metric, value, unit} to this file',
      valueName: 'file',
    }),
  },
});

async function main(): Promise<void> {
  cleanUpOnSignals();
  const { names, flags } = splitArguments(process.argv.slice(2));
  const options = OPTIONS.parse(flags, process.env);
  const unknown = names.find((name) => !(name in SCENARIOS));
  if (unknown !== undefined) {
    const known = Object.keys(SCENARIOS);
    throw new UsageError(
      { code: 'unexpectedArgument', option: unknown },
      `unknown scenario ${unknown}${suggestionText(nearestName(unknown, known))}; there are ${known.join(', ')}`,
    );
  }
  const chosen = names.length > 0 ? names : Object.keys(SCENARIOS).filter((name) => SCENARIOS[name]?.byDefault);
  process.stderr.write(`load of the machine before: ${loadText()}\n`);
  const rows = await measure(chosen, options);
  process.stderr.write(`load of the machine after: ${loadText()}\n`);
  process.stdout.write(`${formatRows(rows)}\n`);
  if (options.markdown) process.stdout.write(`\n${formatMarkdown(rows)}\n`);
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(rows, undefined, 2)}\n`);
  const broken = brokenBounds(rows);
  for (const problem of broken) process.stderr.write(`bench: ${problem}\n`);
  if (broken.length > 0) process.exitCode = 1;
}

/** Splits the arguments into scenario names, which come first, and flags. */
function splitArguments(args: readonly string[]): {
  readonly names: readonly string[];
  readonly flags: readonly string[];
} {
  const firstFlag = args.findIndex((arg) => arg.startsWith('-'));
  const end = firstFlag < 0 ? args.length : firstFlag;
  return { names: args.slice(0, end), flags: args.slice(end) };
}

function loadText(): string {
  return loadavg()
    .map((load) => load.toFixed(2))
    .join(' ');
}

main().catch((error: unknown) => {
  if (error instanceof InformationRequested) {
    process.stdout.write(error.output);
    return;
  }
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = error instanceof UsageError ? error.exitStatus : 1;
});
