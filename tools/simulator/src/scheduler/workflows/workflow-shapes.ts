import type { InnerSpec, JobSpec, Resources, Step } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { NESTING_MAX_LEVELS } from '@synod/wire';
import { commandLine } from '../workers/process-table.js';

/**
 * The resources that each simulated worker offers. The amounts are small, so that a worker runs out of resources before
 * it reaches its limit on concurrent jobs.
 */
export const OFFERED: Resources = { cpu: 2, gpu: 2, licence: 1 };

const WANTED: readonly Resources[] = [
  { cpu: 0.7 },
  { cpu: 1.3 },
  { gpu: 1 },
  { gpu: 1 },
  { gpu: 2, cpu: 0.1 },
  { licence: 1 },
];

/** The result that a simulated command returns. */
export interface SimulatedResult {
  readonly rows: number;
  readonly files: readonly string[];
}

/**
 * Creates a random workflow with shuffled steps. `reach` limits how far back a step's dependencies can be, so the shape
 * ranges from a chain to a wide, tangled graph. Some steps are workflows too, down to `nestedLevels` levels.
 */
export function randomWorkflow(random: SeededRandom, size: number, nestedLevels = 0): JobSpec {
  const failureRate = random.pick(nestedLevels === 0 ? [0, 3 / size, 0.03] : [0.03, 0.1]);
  const steps = randomSteps(random, size, failureRate, nestedLevels);
  return { ...PLAIN, queue: 'narrow', task: { kind: 'workflow', steps } };
}

/** Creates a workflow that spends seconds in one loop and then cleans up, so that a cancellation finds the loop half done. */
export function longLoop(random: SeededRandom): JobSpec {
  const steps = loopWithCleanUp(random, 30, randomJob(random, 0));
  return { ...PLAIN, queue: 'default', task: { kind: 'workflow', steps } };
}

/** Creates such loops inside each other. The workflows at `timedLevel` have a timeout that they are likely to reach. */
export function nestedLoops(random: SeededRandom, timedLevel?: number): JobSpec {
  let job = randomJob(random, 0);
  for (let level = NESTING_MAX_LEVELS; level >= 0; level -= 1) {
    const startToCloseTimeoutMs =
      level === timedLevel ? random.integer(500, 1_000) * (NESTING_MAX_LEVELS + 1 - level) : 0;
    const steps = loopWithCleanUp(random, level === NESTING_MAX_LEVELS ? 4 : 2, job);
    const task = { kind: 'workflow', steps, ...(level > 0 && { result: 'send' }) } as const;
    job = { ...PLAIN, queue: 'default', task, startToCloseTimeoutMs };
  }
  return job;
}

function loopWithCleanUp(random: SeededRandom, items: number, job: InnerSpec): readonly Step[] {
  const files = Array.from({ length: items }, (_, index) => `f${index}`);
  const array = { size: 0, maxRunning: 1, maxFailed: 0 };
  return [
    { name: 'list', needs: {}, job: randomJob(random, 0, { rows: files.length, files }) },
    { name: 'send', needs: { list: 'succeeded' }, forEach: 'list.files', job: { ...job, array } },
    { name: 'report', needs: { send: 'ran' }, job: randomJob(random, 0) },
    { name: 'tidy', needs: { report: 'finished' }, always: true, job: randomJob(random, 0) },
  ];
}

/** Creates a random array job or broadcast job. */
export function randomArray(random: SeededRandom): JobSpec {
  const job = randomJob(random, 0.3);
  const limits = { maxRunning: random.pick([0, 3, 8]), maxFailed: random.pick([0, 4]) };
  return random.chance(0.3)
    ? { ...job, broadcast: true }
    : { ...job, array: { size: random.integer(1, 40), ...limits } };
}

function randomSteps(random: SeededRandom, size: number, failureRate: number, nestedLevels: number): readonly Step[] {
  const reach = random.pick([size / 25, size / 5, size].map(Math.ceil));
  const steps: Step[] = [];
  while (steps.length < size) {
    const isNested = nestedLevels > 0 && random.chance(0.4);
    const job = isNested ? randomNestedJob(random, failureRate, nestedLevels - 1) : randomJob(random, failureRate);
    steps.push(randomStep(random, `s${steps.length}`, steps.slice(-reach), job));
  }
  return random.shuffle(steps);
}

/** The workflow returns the result of its first step, which is never skipped. */
function randomNestedJob(random: SeededRandom, failureRate: number, nestedLevels: number): InnerSpec {
  const steps = randomSteps(random, random.integer(2, 4), failureRate, nestedLevels);
  return { ...PLAIN, queue: 'default', task: { kind: 'workflow', steps, result: 's0' } };
}

function randomStep(random: SeededRandom, name: string, earlier: readonly Step[], job: InnerSpec): Step {
  const needed =
    earlier.length === 0 ? [] : Array.from({ length: random.pick([0, 1, 1, 1, 2, 2, 4]) }, () => random.pick(earlier));
  const needs = Object.fromEntries(
    needed.map((step) => [
      step.name,
      random.chance(0.7) ? 'succeeded' : random.pick(['finished', 'finished', 'failed', 'ran']),
    ]),
  );
  const step: Step = { name, needs, job, ...(random.chance(0.1) && { always: true }) };
  const read = needed.find(({ forEach }) => forEach === undefined);
  if (read === undefined || random.chance(0.85)) return step;
  return random.chance(0.7) ? { ...step, when: `${read.name}.rows > 1` } : { ...step, forEach: `${read.name}.files` };
}

function randomResult(random: SeededRandom): SimulatedResult {
  const rows = random.integer(0, 3);
  return { rows, files: ['a', 'b', 'c'].slice(0, rows) };
}

function randomJob(random: SeededRandom, failureRate: number, result = randomResult(random)): InnerSpec {
  const args = [
    ...commandLine(random.integer(10, 300), Number(random.chance(failureRate)), false),
    JSON.stringify(result),
  ];
  return {
    ...PLAIN,
    task: { kind: 'exec', command: 'simulated', args, env: {}, cwd: '', stdin: '', user: '' },
    queue: random.chance(0.05) ? 'narrow' : 'default',
    placement: random.pick(['leastLoaded', 'binPack', 'roundRobin', 'powerOfChoices', 'spread'] as const),
    ...(random.chance(0.4) ? { resources: random.pick(WANTED) } : {}),
    ...(random.chance(0.1) ? { constraints: ['zone != b'] } : {}),
  };
}

export const PLAIN = {
  ...({ labels: {}, workerLabels: {}, placement: 'leastLoaded', placementKey: '', mode: 'oneLiveHolder' } as const),
  lostAfterMs: 3_000,
  startToCloseTimeoutMs: 0,
  killGraceMs: 100,
  maxLostAttempts: 5,
  waitForWorker: true,
};
