import { RACED_WAITS_LEVEL } from '@synod/jobs';
import type { Journal, JournalEntry } from '@synod/jobs';
import { HANDLERS, KEYS, SIGNAL_NAMES, TOPICS } from '../world.js';
import { drawMessage } from './draw-message.js';
import type { Message } from './draw-message.js';
import { stepName } from './field-hints.js';
import type { Situation } from './situation.js';

const CALL_NAMES = ['left', 'right', 'third'];
const HANDLER = { handler: { handler: HANDLERS[0] } };

/** Draws a handler job that any worker can run. It may be a consumer, clean up, or be inside a workflow or an array. */
export function drawRacer({ dice }: Situation): Message {
  const job = { ...HANDLER, ...(dice.chance(0.4) && { cleanUpTimeoutMs: 60_000 }) };
  const workflowOf = (inner: Message) => ({ workflow: { steps: [{ name: stepName(0), job: inner }] } });
  return dice.pick<Message>([
    job,
    job,
    { ...job, uniqueKey: dice.pick(KEYS), consumer: dice.chance(0.5) },
    { ...job, array: { size: 2 } },
    workflowOf(job),
    workflowOf(workflowOf(job)),
  ]);
}

/** Draws what a handler with this journal might write next. Most of it is what a replay would really write. */
export function drawRaceWrites(situation: Situation, journal: Journal | undefined): Message[] {
  const { dice } = situation;
  const entries = journal?.entries ?? [];
  const replayed = dice.chance(0.9) ? entries.flatMap((entry) => replayOf(situation, entry)) : [];
  if (replayed.some((write) => 'select' in write || 'cancelCall' in write) && dice.chance(0.8)) return replayed;

  const started = entries.filter(({ kind }) => kind === 'start').map(({ name }) => name);
  const starting = CALL_NAMES.filter((name) => !started.includes(name) && dice.chance(0.3));
  const calls = [...started, ...starting];
  const name = `wait-${entries.length}`;
  const cancelCall = dice.chance(0.25) ? dice.pickIfAny(calls) : undefined;
  const wait = cancelCall === undefined ? { name, select: drawSelect(situation, calls) } : { name, cancelCall };
  const isRaced = situation.view.featureLevel >= RACED_WAITS_LEVEL && dice.chance(0.3);
  return [
    ...replayed,
    ...starting.map((call) => startOf(situation, call)),
    ...(dice.chance(0.4) ? [{ publish: drawMessage(situation, 'Publish') }] : []),
    ...(dice.chance(0.2) ? [{ name: dice.pick(['v2', 'v3']), patch: dice.chance(0.5) }] : []),
    ...(dice.chance(0.2) ? [{ name: `step-${entries.length}`, step: { value: '1' } }] : []),
    ...(isRaced ? raceOf(situation, wait, name) : [wait]),
  ];
}

/** Opens a wait beside a step, which may end before or after it. */
function raceOf({ dice }: Situation, wait: Message, name: string): Message[] {
  return [
    { ...wait, openWait: name },
    { name: `beside-${name}`, step: { value: '1' }, openWait: dice.pick([name, '']) },
    ...(dice.chance(0.2) ? [{ name, withdrawn: true }] : []),
  ];
}

function replayOf(situation: Situation, entry: JournalEntry): Message[] {
  const { name, kind, state, caught, calls = [], topics, signals, children } = entry;
  if (state === 'failed' && kind !== 'start' && !caught && situation.dice.chance(0.7)) return [{ name, caught: true }];
  if (state !== 'waiting') return [];
  if (kind === 'select') return [{ name, select: { calls, topics, signals, timeoutMs: 100 } }];
  if (kind === 'cancelCall') return [{ name, cancelCall: calls[0] }];
  return kind === 'start' && children?.[0]?.jobId === undefined ? [startOf(situation, name)] : [];
}

function startOf({ dice }: Situation, name: string): Message {
  return { name, start: { specs: [{ ...HANDLER, ...(dice.chance(0.2) && { cleanUpTimeoutMs: 1_000 }) }] } };
}

function drawSelect({ dice }: Situation, calls: readonly string[]): Message {
  return {
    calls: dice.shuffle(calls.filter(() => dice.chance(0.7))),
    topics: dice.subset(TOPICS),
    signals: SIGNAL_NAMES.filter(() => dice.chance(0.3)),
    timeoutMs: dice.pick([undefined, undefined, 0, 100, 5_000]),
  };
}
