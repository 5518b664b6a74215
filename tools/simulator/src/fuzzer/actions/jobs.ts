import { fencingTokenToString, jobSpecToWire } from '@synod/contracts';
import { allStepsOf, bundlesOf, hasHandlers, hasItems, isNested, isWorkflow, stepsOf } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import type { Dice } from '../drawing/dice.js';
import { drawMessage, editMessage } from '../drawing/draw-message.js';
import { hasRoom, idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { ENTRY_NAMES } from '../world.js';
import { ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes, Weight } from './action-type.js';

/** The weight of an action that adds unfinished jobs. */
export function whileThereIsRoom(weight: number): Weight {
  return (situation) => (hasRoom(situation) ? weight : weight / 8);
}

export const JOB_ACTIONS: ActionTypes = {
  submitJob: rpcAction('submitJob', whileThereIsRoom(4)),

  // Users often submit a job like an earlier one, which then meets that job in its queue and under its keys.
  submitSimilarJob: rpcAction('submitJob', whileThereIsRoom(6), (situation) => {
    const job = someJob(situation, (candidate) => candidate.part === undefined && !isFinished(candidate));
    return job === undefined ? {} : { spec: editMessage(situation, 'JobSpec', jobSpecToWire(job.spec)) };
  }),

  submitNewerJob: rpcAction('submitJob', ifAnyJob(holdsKey, 3), (situation) => {
    const job = someJob(situation, holdsKey);
    if (job === undefined) return {};
    const newer = { onDuplicate: 'DUPLICATE_POLICY_CANCEL', uniqueForMs: 0, consumer: false };
    return { spec: { ...jobSpecToWire(job.spec), ...newer } };
  }),

  submitJobs: rpcAction('submitJobs', whileThereIsRoom(2)),

  resubmitJob: rpcAction('resubmitJob', whileThereIsRoom(2), (situation) => ({
    jobId: idOf(someJob(situation, ({ part }) => part === undefined)),
  })),

  resubmitWithBundles: rpcAction('resubmitJob', ifAnyJob(hasBundles, 1), (situation) => ({
    jobId: idOf(someJob(situation, hasBundles)),
  })),

  cancelJob: rpcAction(
    'cancelJob',
    (situation) => (hasRoom(situation) ? 3 : 8),
    (situation) => ({ jobId: jobOrChild(situation, (job) => !isFinished(job)) }),
  ),

  cancelWithCleanUp: rpcAction('cancelJob', ifAnyJob(mayCleanUp, 2), (situation) => ({
    jobId: idOf(someJob(situation, mayCleanUp)),
  })),

  retryJob: rpcAction('retryJob', ifAnyJob(isFinished, 5), (situation) => ({
    jobId: jobOrChild(situation, (job) => isFinished(job) || (job.state === 'waiting' && situation.dice.chance(0.3))),
  })),

  retryWithJournal: rpcAction('retryJob', ifAnyJob(hasEndedWithJournal, 4), (situation) => ({
    jobId: idOf(someJob(situation, hasEndedWithJournal)),
  })),

  // A new definition would hardly ever have the steps of the job, so it is usually an edit of the job's own.
  retryWithDefinition: rpcAction('retryJob', ifAnyJob(isFinishedWorkflow, 5), (situation) => {
    const job = someJob(situation, isFinishedWorkflow);
    if (job === undefined || situation.dice.chance(0.1)) {
      return { jobId: idOf(job), spec: drawMessage(situation, 'JobSpec') };
    }
    const spec = editMessage(situation, 'JobSpec', jobSpecToWire(job.spec));
    return { jobId: situation.dice.chance(0.8) ? job.jobId : nameOfChild(situation, job), spec };
  }),

  changeJob: rpcAction('changeJob', 4, (situation) => ({
    jobId: jobOrChild(situation, (job) => !isFinished(job)),
    payloadRef: undefined,
  })),

  releaseKey: rpcAction('changeJob', ifAnyJob(holdsKey, 2), (situation) => ({
    jobId: idOf(someJob(situation, holdsKey)),
    priority: undefined,
    queue: undefined,
    delayMs: undefined,
    payloadRef: undefined,
    releaseKey: true,
  })),

  clearOutput: rpcAction('changeJob', ifAnyJob(hasFinishedAttempt, 3), (situation) => ({
    jobId: jobOrChild(situation, hasFinishedAttempt),
    priority: undefined,
    queue: undefined,
    delayMs: undefined,
    payloadRef: undefined,
    clearOutput: true,
    keptOutput: situation.dice.chance(0.5) ? [{ attempt: 1, stdout: btoa('kept\n'), stderr: '' }] : [],
  })),

  correctPendingPayload: correction(({ state }) => state === 'waiting' || state === 'ready', 2),
  correctRunningPayload: correction(({ state }) => state === 'assigned' || state === 'running', 3),
  correctFinishedPayload: correction(isFinished, 2),

  deleteJob: rpcAction('deleteJob', ifAnyJob(isFinished, 1), (situation) => ({
    jobId: idOf(someJob(situation, isFinished)),
  })),

  signalStep: rpcAction('signalJob', ifAnyJob(hasWaitStep, 3), (situation) => {
    const workflow = someJob(situation, hasWaitStep);
    return { jobId: workflow === undefined ? idOf(workflow) : nameOfChild(situation, workflow) };
  }),

  signalHandler: rpcAction('signalJob', ifAnyJob(hasUnfinishedHandlers, 2), (situation) => {
    const job = someJob(situation, hasUnfinishedHandlers);
    const name = job?.journal?.waitsFor ?? situation.dice.pick(ENTRY_NAMES);
    return { jobId: `${job === undefined ? idOf(job) : nameOfChild(situation, job)}.${name}` };
  }),
};

/** An action that gives a new payload to a handler job in one of the selected states. */
function correction(isSelected: (job: JobRecord) => boolean, weight: number) {
  const suits = (job: JobRecord): boolean => hasOwnPayload(job) && isSelected(job);
  return rpcAction('changeJob', ifAnyJob(suits, weight), (situation, { payloadRef }) => {
    const job = someJob(situation, suits);
    const attempt = job?.attempts.at(-1);
    const isOwn = attempt !== undefined && situation.dice.chance(attempt.end === undefined ? 0.9 : 0.1);
    const { payload = '' } = drawMessage(situation, 'HandlerTask');
    return {
      jobId: idOf(job),
      ...(situation.dice.chance(0.8) && { priority: undefined, queue: undefined, delayMs: undefined }),
      payload: payloadRef ? undefined : payload,
      fresh: situation.dice.chance(isOwn ? 0.1 : 0.7),
      fencingToken: isOwn ? fencingTokenToString(attempt.fencingToken) : undefined,
    };
  });
}

function hasFinishedAttempt({ attempts }: JobRecord): boolean {
  return attempts[0]?.end !== undefined;
}

function hasOwnPayload({ part, parts, calledBy, spec }: JobRecord): boolean {
  return spec.task.kind === 'handler' && (part ?? parts ?? calledBy) === undefined;
}

function hasBundles({ part, spec }: JobRecord): boolean {
  return part === undefined && bundlesOf(spec).length > 0;
}

function hasWaitStep(job: JobRecord): boolean {
  return !isFinished(job) && allStepsOf(job.spec).some((step) => step.job.task.kind === 'wait');
}

export function hasUnfinishedHandlers(job: JobRecord): boolean {
  return !isFinished(job) && hasHandlers(job.spec);
}

function mayCleanUp(job: JobRecord): boolean {
  return !isFinished(job) && job.spec.cleanUpTimeoutMs !== undefined && job.attempts.length > 0;
}

function hasEndedWithJournal(job: JobRecord): boolean {
  return isFinished(job) && job.journal !== undefined;
}

function isFinishedWorkflow(job: JobRecord): boolean {
  return isFinished(job) && job.spec.task.kind === 'workflow';
}

/** Picks the id of a job, or the name of one of its children, which need not have a job. */
export function jobOrChild(situation: Situation, suits: (job: JobRecord) => boolean): string {
  const job = someJob(situation, suits);
  return job !== undefined && situation.dice.chance(0.4) ? nameOfChild(situation, job) : idOf(job);
}

/** Returns a name such as `ID.load`, `ID.17` or `ID.each.2.load`. For a job without children, returns its id. */
export function nameOfChild({ dice }: Situation, { jobId, spec, parts }: JobRecord): string {
  if (parts === undefined) return jobId;
  if (isWorkflow(spec)) return `${jobId}.${nameOfStep(dice, spec)}`;
  return `${jobId}.${nameOfItem(dice, spec, parts.size)}`;
}

function nameOfStep(dice: Dice, workflow: JobSpec): string {
  const step = dice.pick(stepsOf({ task: workflow.task }));
  if (!dice.chance(isNested(step) ? 0.7 : 0.5)) return step.name;
  if (hasItems(step)) return `${step.name}.${nameOfItem(dice, step.job, 2)}`;
  return isNested(step) ? `${step.name}.${nameOfStep(dice, step.job)}` : step.name;
}

function nameOfItem(dice: Dice, array: JobSpec, size: number): string {
  const index = dice.integer(0, Math.max(0, size - 1));
  return array.task.kind === 'workflow' && dice.chance(0.7) ? `${index}.${nameOfStep(dice, array)}` : String(index);
}

function holdsKey(job: JobRecord): boolean {
  return !isFinished(job) && job.spec.uniqueKey !== undefined;
}
