import { jobSpecToWire } from '@synod/contracts';
import type { WireJobSpecInput, WireStepInput } from '@synod/wire';
import { commandLine } from '../workers/process-table.js';
import { pollingCommand } from '../pipelines/pipelines.js';
import { throttledRequest } from '../workers/requests.js';
import { PLAIN, randomArray, randomWorkflow } from '../workflows/workflow-shapes.js';
import { QUEUES } from './scene.js';
import type { Scene } from './scene.js';

export const PARAMETERS: WireJobSpecInput['params'] = [
  { name: 'region', type: 'PARAMETER_TYPE_STRING', default: 'eu', enum: ['eu', 'us'] },
];

const RESULT = JSON.stringify({ rows: 2, files: ['a', 'b'] });
const QUICK = { lostAfterMs: 3_000, killGraceMs: 100, waitForWorker: true };

/** Creates a job of any kind that a schedule may have too. */
export function anyJob(scene: Scene): WireJobSpecInput {
  const { random } = scene;
  const job = random.pick([
    () => variedCommand(scene),
    () => variedCommand(scene),
    () => ({ ...variedCommand(scene), array: { size: random.integer(1, 5), maxRunning: 2, maxFailed: 2 } }),
    () => release(scene, 0.3),
    () => ({
      ...pollingCommand(random),
      queue: random.pick(QUEUES),
      ...(random.chance(0.3) && { array: { size: 2 } }),
    }),
    () => jobSpecToWire(randomWorkflow(random, random.integer(2, 6))),
    () => (random.chance(0.3) ? jobSpecToWire(randomArray(random)) : { ...command(scene), broadcast: true }),
    () => jobSpecToWire({ ...PLAIN, queue: 'team', task: throttledRequest(1) }),
  ])();
  return random.chance(0.2) ? { ...job, onFailure: command(scene) } : job;
}

/** Creates a job that may also have what only a submission can have: parameter values and a unique key. */
export function submittedJob(scene: Scene): WireJobSpecInput {
  const { random } = scene;
  const uniqueKey = `customer-${random.integer(1, 2)}`;
  return {
    ...anyJob(scene),
    ...(random.chance(0.2) && { params: PARAMETERS, paramValues: { region: 'us' } }),
    ...(random.chance(0.2) && { uniqueKey }),
    ...(random.chance(0.15) && { uniqueKey, onDuplicate: 'DUPLICATE_POLICY_REPLACE', maxDelayMs: 3_000 }),
    ...(random.chance(0.1) && { uniqueKey, onDuplicate: 'DUPLICATE_POLICY_DROP', maxDelayMs: 0 }),
  };
}

/** Creates a workflow with a signal, a loop, a condition and a clean-up. Its graph is the same in every call. */
export function release(scene: Scene, failureRate: number): WireJobSpecInput {
  const step = () => command(scene, { failureRate });
  const steps: WireStepInput[] = [
    { name: 'build', job: step() },
    { name: 'approve', needs: { build: 'succeeded' }, job: { wait: { prompt: 'Ship it?', timeoutMs: 1_500 } } },
    {
      name: 'ship',
      needs: { approve: 'succeeded' },
      forEach: 'build.files',
      allowFailure: scene.random.chance(0.3),
      job: step(),
    },
    { name: 'announce', needs: { ship: 'ran' }, when: 'build.rows > 1', job: step() },
    { name: 'tidy', needs: { announce: 'finished' }, always: true, job: command(scene) },
  ];
  return { queue: 'team', workflow: { steps }, startToCloseTimeoutMs: scene.random.pick([0, 0, 2_000]) };
}

export function command(scene: Scene, { failureRate = 0, workMs = scene.random.integer(10, 400) } = {}) {
  const { random, bundles } = scene;
  const exec = {
    command: 'simulated',
    args: [...commandLine(workMs, Number(random.chance(failureRate)), random.chance(0.2)), RESULT],
    ...(random.chance(0.1) && { env: { KEY: 'sesame' }, secretEnv: ['KEY'] }),
    ...(bundles.length > 0 && random.chance(0.15) && { files: [{ sha256: random.pick(bundles), paths: ['tool'] }] }),
  };
  return { ...QUICK, exec, queue: random.pick(QUEUES) } satisfies WireJobSpecInput;
}

function variedCommand(scene: Scene): WireJobSpecInput {
  const { random } = scene;
  const workMs = random.chance(0.3) ? random.integer(2_000, 5_000) : random.integer(10, 600);
  return {
    ...command(scene, { failureRate: 0.25, workMs }),
    labels: { team: random.pick(['a', 'b']) },
    ...random.pick<WireJobSpecInput>([
      {},
      { retry: { maxAttempts: 2, initialMs: 100 } },
      { mode: 'EXECUTION_MODE_AT_MOST_ONCE' },
      { mode: 'EXECUTION_MODE_AT_LEAST_ONCE' },
    ]),
    ...(random.chance(0.3) && { limitKey: `customer-${random.integer(1, 3)}` }),
    ...(random.chance(0.2) && { priority: random.integer(-2, 2) }),
    ...(random.chance(0.25) && { delayMs: random.integer(100, 2_500) }),
    ...(random.chance(0.1) && { scheduleToStartTimeoutMs: random.integer(100, 1_000) }),
    ...(random.chance(0.1) && { startToCloseTimeoutMs: 300 }),
    ...(random.chance(0.2) && { resources: { cpu: 0.5 } }),
  };
}
