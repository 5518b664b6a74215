import type { ExecTask, InnerSpec, JobSpec, RetryPolicy, Step } from '../../model/records/jobs/job.js';
import type { Parameter, RunInputs } from '../../model/records/workflows/parameter.js';
import { resolveParameters, withInputs } from '../../services/parameters/run-inputs.js';
import type { PlacementRequest } from '../../model/records/workers/placement.js';
import { featureLabels, neededFeatures } from '../../services/placement/worker-features.js';
import { anHttpTask, aSpec, someLimits } from '../machine.spec-support.js';
import { QUEUES, someLabels, uses } from './situation.spec-support.js';
import type { Situation } from './situation.spec-support.js';

const PARAMETERS: readonly Parameter[] = [
  { name: 'region', type: 'string', default: 'eu', enum: ['eu', 'us'] },
  { name: 'rows', type: 'integer', default: '2' },
];

/** Creates the spec of a submission, which may have parameters and a unique key. */
export function submittedSpec(situation: Situation): JobSpec {
  return withInputs({ ...someSpec(situation), ...someUniqueness(situation) }, someInputs(situation));
}

/** Creates a job, an array or a workflow, as a schedule or a submission may have it. */
export function someSpec(situation: Situation): JobSpec {
  const spec = uses(situation, 8, 0.3) ? someWorkflow(situation) : someJobOrArray(situation);
  return situation.dice.chance(0.15) ? { ...spec, onFailure: someJobOrArray(situation) } : spec;
}

function someWorkflow(situation: Situation): JobSpec {
  const { dice } = situation;
  const names = dice.list(1, 4, (index) => `s${index}`);
  const steps = names.map((name, index) => {
    const needs = dice.subset(names.slice(0, index)).map((earlier) => [earlier, someNeed(situation)] as const);
    return someStep(situation, name, Object.fromEntries(needs));
  });
  return aSpec({
    task: { kind: 'workflow', steps: dice.chance(0.5) ? steps : steps.toReversed() },
    queue: dice.pick(QUEUES),
    labels: someLabels(situation),
    startToCloseTimeoutMs: dice.pick([0, 0, 0, 500]),
    ...(dice.chance(0.1) && { delayMs: 100 }),
  });
}

function someNeed(situation: Situation): string {
  return uses(situation, 10, 0.2) ? 'ran' : situation.dice.pick(['succeeded', 'succeeded', 'finished', 'failed']);
}

function someStep(situation: Situation, name: string, needs: Step['needs']): Step {
  const { dice } = situation;
  const read = dice.pick(Object.keys(needs));
  const step = {
    name,
    needs,
    ...(read !== undefined && dice.chance(0.3) && { when: `${read}.rows > 1` }),
    ...(uses(situation, 10, 0.15) && { always: true as const }),
    ...(uses(situation, 13, 0.3) && { allowFailure: true as const }),
  };
  if (dice.chance(0.7)) return { ...step, job: someJobOrArray(situation) };
  const job = { ...someJob(situation), ...(dice.chance(0.5) && { array: someArray(situation, 0) }) };
  return read === undefined ? { ...step, job, items: ['a', 'b'] } : { ...step, job, forEach: `${read}.files` };
}

function someJobOrArray(situation: Situation): InnerSpec {
  const job = someJob(situation);
  if (uses(situation, 8, 0.15)) return { ...job, array: someArray(situation, situation.dice.integer(1, 4)) };
  return uses(situation, 8, 0.05) ? { ...job, broadcast: true } : job;
}

function someArray({ dice }: Situation, size: number): NonNullable<JobSpec['array']> {
  return { size, maxRunning: dice.integer(0, 2), maxFailed: dice.integer(0, 2) };
}

function someJob(situation: Situation): InnerSpec {
  const { dice } = situation;
  const mode = dice.pick(['oneLiveHolder', 'oneLiveHolder', 'atLeastOnce', 'atMostOnce']);
  const mayRepeat = mode !== 'atMostOnce';
  const task = someTask(situation, mayRepeat);
  return {
    ...aSpec(),
    task,
    mode,
    queue: dice.pick(QUEUES),
    labels: someLabels(situation),
    workerLabels: {
      ...(dice.chance(0.1) && { zone: 'a' }),
      ...featureLabels(neededFeatures(task)),
    },
    placementKey: dice.pick(['k', 'l']),
    ...somePlacement(situation),
    ...someTiming(situation),
    maxLostAttempts: dice.integer(1, 5),
    startToCloseTimeoutMs: dice.integer(0, 2),
    ...(dice.chance(0.3) && { limitKey: dice.pick(['k', 'l']) }),
    ...(dice.chance(0.2) && { priority: dice.pick([-1, 1, 2]) }),
    ...(mayRepeat && dice.chance(0.3) && { retry: someRetryPolicy(situation) }),
    ...(uses(situation, 8, 0.15) && { resources: dice.chance(0.5) ? { cpu: 0.7 } : { gpu: 1 } }),
    ...(uses(situation, 8, 0.1) && { constraints: ['zone != b'], waitForWorker: true }),
  };
}

function someTask(situation: Situation, mayRepeat: boolean): InnerSpec['task'] {
  switch (situation.dice.pick(['exec', 'exec', 'exec', 'handler', 'http'])) {
    case 'exec':
      return someExecTask(situation);
    case 'handler':
      return { kind: 'handler', handler: 'mail', payload: 'cA==' };
    case 'http':
      return anHttpTask({
        headers: someLabels(situation),
        ...(mayRepeat && uses(situation, 11, 0.5) && { maxSnoozes: 1 }),
      });
  }
}

function someExecTask(situation: Situation): ExecTask {
  const { dice } = situation;
  return {
    kind: 'exec',
    command: '/bin/sh',
    args: ['-c', `echo ${dice.integer(0, 2)} ü \ud800`],
    env: { KEY: 'sesame', ...someLabels(situation) },
    cwd: '',
    stdin: 'aGk=',
    user: 'root',
    ...(dice.chance(0.3) && { limits: someLimits({ umask: dice.integer(0, 1), pidsMax: dice.integer(0, 4) }) }),
  };
}

function somePlacement({ dice }: Situation): PlacementRequest {
  if (dice.chance(0.6)) return { placement: 'leastLoaded' };
  return dice.pick<PlacementRequest>([
    { placement: 'leastLoaded', ownPlacement: true },
    { placement: 'consistentHash' },
    { placement: 'spread', placementOptions: { spreadLabel: 'zone' } },
    { placement: 'powerOfChoices', placementOptions: { choices: 3 } },
    { placement: 'boundedHash', placementOptions: { loadFactorPercent: 110 } },
  ]);
}

function someTiming({ dice, nowMs }: Situation): Partial<InnerSpec> {
  if (dice.chance(0.7)) return {};
  return dice.pick<Partial<InnerSpec>>([
    { delayMs: 100 },
    { runAtMs: nowMs + 200 },
    { expiresAtMs: nowMs + 300 },
    { scheduleToStartTimeoutMs: 200 },
    { delayMs: 50, scheduleToStartTimeoutMs: 100 },
  ]);
}

function someRetryPolicy({ dice }: Situation): RetryPolicy {
  return {
    maxAttempts: dice.integer(2, 3),
    backoff: dice.pick(['fixed', 'linear', 'exponential']),
    initialMs: dice.pick([0, 50]),
    maxMs: 200,
    jitterPercent: 30,
    notRetriedExitCodes: [],
    notRetriedErrors: dice.subset(['timedOut']),
  };
}

function someUniqueness(situation: Situation): Partial<JobSpec> {
  const { dice } = situation;
  if (!uses(situation, 11, 0.3)) return {};
  const uniqueKey = dice.pick(['u', 'v']);
  if (uses(situation, 13, 0.25)) return { uniqueKey, onDuplicate: 'drop' };
  return dice.pick<Partial<JobSpec>>([
    { uniqueKey },
    { uniqueKey, onDuplicate: 'replace' },
    { uniqueKey, onDuplicate: 'replace', maxDelayMs: 250 },
  ]);
}

function someInputs(situation: Situation): RunInputs | undefined {
  return uses(situation, 10, 0.15) ? { params: resolveParameters(PARAMETERS, { region: 'us' }) } : undefined;
}
