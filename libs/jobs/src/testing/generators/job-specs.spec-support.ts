import type { ExecTask, InnerSpec, JobSpec, RetryPolicy, Step } from '../../model/records/jobs/job.js';
import { labelsForSecrets } from '../../model/records/secrets/secrets.js';
import type { Parameter, RunInputs } from '../../model/records/workflows/parameter.js';
import { resolveParameters, withInputs } from '../../services/parameters/run-inputs.js';
import type { PlacementRequest } from '../../model/records/workers/placement.js';
import { featureLabels, neededFeatures } from '../../services/placement/worker-features.js';
import { anHttpTask, aSpec, someLimits } from '../machine.spec-support.js';
import { someNamedSecret } from './secrets.spec-support.js';
import { BUNDLES, QUEUES, someLabels, uses } from './situation.spec-support.js';
import type { Situation } from './situation.spec-support.js';

export const PARAMETERS: readonly Parameter[] = [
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

/** Gives some steps of a workflow other jobs, as a user does before a retry. */
export function correctionOf(situation: Situation, spec: JobSpec): JobSpec {
  if (spec.task.kind !== 'workflow') return spec;
  const steps = spec.task.steps.map((step) =>
    situation.dice.chance(0.5) ? step : someStep(situation, step.name, step.needs),
  );
  return { ...spec, task: { kind: 'workflow', steps } };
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
    ...(read !== undefined && dice.chance(0.3) && { when: someCondition(situation, read) }),
    ...(uses(situation, 10, 0.15) && { always: true as const }),
    ...(uses(situation, 13, 0.3) && { allowFailure: true as const }),
  };
  if (uses(situation, 10, 0.25)) {
    const task = { kind: 'wait', prompt: 'Ship it?', timeoutMs: dice.pick([0, 300]) } as const;
    return { ...step, job: { ...aSpec({ queue: dice.pick(QUEUES) }), task } };
  }
  if (dice.chance(0.7)) return { ...step, job: someJobOrArray(situation) };
  const job = { ...someJob(situation), ...(dice.chance(0.5) && { array: someArray(situation, 0) }) };
  return read === undefined ? { ...step, job, items: ['a', 'b'] } : { ...step, job, forEach: `${read}.files` };
}

function someCondition(situation: Situation, step: string): string {
  return uses(situation, 10, 0.5) ? `${step}.rows > 1 and not ${step}.dry == true` : `${step}.rows > 1`;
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
      ...labelsForSecrets(task),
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
    ...(mayRepeat && task.kind !== 'handler' && uses(situation, 13, 0.15) && { poll: somePoll(situation) }),
    ...(mayRepeat &&
      task.kind === 'handler' &&
      uses(situation, 14, 0.5) && { cleanUpTimeoutMs: dice.pick([500, 60_000]) }),
    ...(uses(situation, 8, 0.15) && { resources: dice.chance(0.5) ? { cpu: 0.7 } : { gpu: 1 } }),
    ...(uses(situation, 8, 0.1) && { constraints: ['zone != b'], waitForWorker: true }),
  };
}

function somePoll({ dice }: Situation): NonNullable<JobSpec['poll']> {
  return { everyMs: dice.pick([1, 100]), timeoutMs: dice.pick([100, 5_000]), notYet: dice.pick([[], [1, 75]]) };
}

function someTask(situation: Situation, mayRepeat: boolean): InnerSpec['task'] {
  switch (situation.dice.pick(['exec', 'exec', 'exec', 'handler', 'http'])) {
    case 'exec':
      return someExecTask(situation);
    case 'handler':
      return {
        kind: 'handler',
        handler: 'mail',
        payload: 'cA==',
        ...(uses(situation, 7, 0.2) && { secretPayload: true }),
      };
    case 'http':
      return anHttpTask({
        headers: someLabels(situation),
        ...(uses(situation, 7, 0.2) && { secrets: { authorization: 'api-key' }, secretBody: true }),
        ...(mayRepeat && uses(situation, 11, 0.5) && { maxSnoozes: 1 }),
      });
  }
}

function someExecTask(situation: Situation): ExecTask {
  const { dice, view, nowMs } = situation;
  const sha256 = dice.pick(BUNDLES);
  return {
    kind: 'exec',
    command: '/bin/sh',
    args: ['-c', `echo ${dice.integer(0, 2)} ü \ud800`],
    env: { KEY: 'sesame', ...someLabels(situation) },
    cwd: '',
    stdin: 'aGk=',
    user: 'root',
    ...(dice.chance(0.3) && { limits: someLimits({ umask: dice.integer(0, 1), pidsMax: dice.integer(0, 4) }) }),
    ...(uses(situation, 7, 0.15) && { secrets: { TOKEN: 'api-key' }, secretEnv: ['KEY'] }),
    ...someNamedSecret(situation),
    ...(uses(situation, 10, 0.15) && { command: '', script: `echo ${nowMs}` }),
    ...(uses(situation, 10, view.bundles.has(sha256) ? 0.2 : 0.01) && { files: [{ sha256, paths: ['src'] }] }),
    ...(uses(situation, 10, 0.05) && { fetch: [{ url: 'https://example.org/tool', sha256, to: 'tool' }] }),
    ...(uses(situation, 10, 0.05) && { image: 'alpine:3', mounts: [{ source: '/srv', target: '/srv' }] }),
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
