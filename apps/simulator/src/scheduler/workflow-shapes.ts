import type { InnerSpec, JobSpec, Resources, Step } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { commandLine } from './process-table.js';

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
 * ranges from a chain to a wide, tangled graph.
 */
export function randomWorkflow(random: SeededRandom, size: number): JobSpec {
  const reach = random.pick([size / 25, size / 5, size].map(Math.ceil));
  const failureRate = random.pick([0, 3 / size, 0.03]);
  const steps: Step[] = [];
  while (steps.length < size) steps.push(randomStep(random, `s${steps.length}`, steps.slice(-reach), failureRate));
  return { ...PLAIN, queue: 'narrow', task: { kind: 'workflow', steps: random.shuffle(steps) } };
}

/** Creates a workflow that spends seconds in one loop and then cleans up, so that a cancellation finds the loop half done. */
export function longLoop(random: SeededRandom): JobSpec {
  const files = Array.from({ length: 30 }, (_, index) => `f${index}`);
  const array = { size: 0, maxRunning: 1, maxFailed: 0 };
  const steps: Step[] = [
    { name: 'list', needs: {}, job: randomJob(random, 0, { rows: files.length, files }) },
    { name: 'send', needs: { list: 'succeeded' }, forEach: 'list.files', job: { ...randomJob(random, 0), array } },
    { name: 'report', needs: { send: 'ran' }, job: randomJob(random, 0) },
    { name: 'tidy', needs: { report: 'finished' }, always: true, job: randomJob(random, 0) },
  ];
  return { ...PLAIN, queue: 'default', task: { kind: 'workflow', steps } };
}

/** Creates a random array job or broadcast job. */
export function randomArray(random: SeededRandom): JobSpec {
  const job = randomJob(random, 0.3);
  const limits = { maxRunning: random.pick([0, 3, 8]), maxFailed: random.pick([0, 4]) };
  return random.chance(0.3)
    ? { ...job, broadcast: true }
    : { ...job, array: { size: random.integer(1, 40), ...limits } };
}

function randomStep(random: SeededRandom, name: string, earlier: readonly Step[], failureRate: number): Step {
  const needed =
    earlier.length === 0 ? [] : Array.from({ length: random.pick([0, 1, 1, 1, 2, 2, 4]) }, () => random.pick(earlier));
  const needs = Object.fromEntries(
    needed.map((step) => [
      step.name,
      random.chance(0.7) ? 'succeeded' : random.pick(['finished', 'finished', 'failed', 'ran']),
    ]),
  );
  const step: Step = { name, needs, job: randomJob(random, failureRate), ...(random.chance(0.1) && { always: true }) };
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
