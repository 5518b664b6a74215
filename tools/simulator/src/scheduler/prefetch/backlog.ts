// The jobs that the users of the world `prefetch` submit.
import type { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput } from '@synod/wire';
import { commandLine } from '../workers/process-table.js';

export const QUEUE = 'short';
/** Nobody pauses or limits this queue. */
export const URGENT_QUEUE = 'urgent';
export const KEYS = ['acme', 'globex'] as const;
export const BATCH_SIZE = 20;
export const CLEAN_UP_STEP = 'clean-up';

type Steps = NonNullable<NonNullable<WireJobSpecInput['workflow']>['steps']>;

/** Before a fault, no workflow has steps that fail or can't be prefetched, because those would empty the workers. */
export function batch(random: SeededRandom, isBeforeFault: boolean): WireJobSpecInput[] {
  if (random.chance(isBeforeFault ? 0.5 : 0.3)) {
    return isBeforeFault ? [workflow(members(random, BATCH_SIZE))] : [openWorkflow(random), restrictedWorkflow(random)];
  }
  if (random.chance(0.2)) return [{ ...command(random, 3, 8), array: { size: BATCH_SIZE } }];
  const specs = Array.from({ length: BATCH_SIZE }, (): WireJobSpecInput => {
    const key = { uniqueKey: `key-${random.nextUint32()}`, onDuplicate: 'DUPLICATE_POLICY_DROP' } as const;
    const limitKey = random.pick(['', ...KEYS]);
    return { ...command(random), limitKey, ...(random.chance(0.7) && key) };
  });
  const special = random.pick<WireJobSpecInput>([
    { mode: 'EXECUTION_MODE_AT_MOST_ONCE' },
    { maxLostAttempts: 1 },
    { maxLostAttempts: 1 },
    // This job takes longer than the jobs behind it may wait on their worker.
    command(random, 700, 700),
    {},
    {},
  ]);
  return [...specs, { ...command(random), ...special }];
}

/** Returns a workflow whose steps may be prefetched. A failure stops prefetching, so only its last member may fail. */
function openWorkflow(random: SeededRandom): WireJobSpecInput {
  const failing = { ...command(random, 10, 30, 1), retry: { maxAttempts: 2, initialMs: 10 } };
  const steps = members(random, BATCH_SIZE);
  const needs = (outcome: string) => Object.fromEntries(steps.map(({ name }) => [name, outcome]));
  const group = workflow([
    ...steps,
    ...(random.chance(0.5) ? [{ name: 'failing', job: failing }] : []),
    { name: 'then', needs: needs('succeeded'), job: command(random) },
    { name: CLEAN_UP_STEP, needs: needs('finished'), always: true, job: command(random) },
  ]);
  return random.chance(0.4) ? nested(group) : group;
}

/** Returns a small workflow with something that keeps some of its steps from being prefetched. */
function restrictedWorkflow(random: SeededRandom): WireJobSpecInput {
  const group = workflow(members(random, 3));
  const forEachItem = (array: WireJobSpecInput['array']) =>
    workflow([{ name: 'each', items: ['a', 'b'], job: { ...group, array } }]);
  const watching = workflow([
    { name: 'failing', job: command(random, 3, 8, 1) },
    { name: 'late', job: { ...command(random), delayMs: 1_500 } },
    { name: 'watcher', needs: { failing: 'watched', late: 'succeeded' }, job: command(random) },
  ]);
  return random.pick([
    { ...group, startToCloseTimeoutMs: random.integer(50, 500) },
    { ...nested(group), startToCloseTimeoutMs: random.integer(50, 500) },
    { ...group, labels: { 'bullmq.flow': 'true' } },
    forEachItem({ maxRunning: 1 }),
    forEachItem({ maxFailed: 1 }),
    watching,
  ]);
}

function members(random: SeededRandom, count: number) {
  return Array.from({ length: count }, (_, index) => ({
    name: `member-${index}`,
    job: { ...command(random), limitKey: random.pick(KEYS) },
  }));
}

function nested(inner: WireJobSpecInput): WireJobSpecInput {
  return workflow([{ name: 'inner', job: inner }]);
}

function workflow(steps: Steps): WireJobSpecInput {
  return { queue: QUEUE, workflow: { steps } };
}

export function urgentCommand(random: SeededRandom): WireJobSpecInput {
  return { ...command(random), queue: URGENT_QUEUE, priority: 1 };
}

export function command(random: SeededRandom, minMs = 10, maxMs = 30, exitCode = 0): WireJobSpecInput {
  const exec = { command: 'short', args: commandLine(random.integer(minMs, maxMs), exitCode, false) };
  return { exec, queue: QUEUE, waitForWorker: true, lostAfterMs: 3_000, maxLostAttempts: 5 };
}
