import { jobSpecToWire } from '@synod/contracts';
import { isNested, stepsOf } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { stepName } from '../drawing/field-hints.js';
import { drawApprovals, drawNestedWorkflow } from '../drawing/nested-specs.js';
import { hasRoom, idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { KEYS, NESTING_QUEUE } from '../world.js';
import { ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { jobOrChild, nameOfChild } from './jobs.js';

export const NESTING_ACTIONS: ActionTypes = {
  submitNested: rpcAction('submitJob', weightOfSubmission, (situation) => ({ spec: drawNestedWorkflow(situation) })),

  submitApprovals: rpcAction('submitJob', weightOfApprovals, (situation) => ({ spec: drawApprovals(situation) })),

  cancelNested: rpcAction('cancelJob', ifAnyJob(isUnfinishedWithNesting, 2), (situation) => ({
    jobId: jobOrChild(situation, isUnfinishedWithNesting),
    force: situation.dice.chance(0.4),
  })),

  retryNested: rpcAction('retryJob', ifAnyJob(isFinishedWithNesting, 10), (situation) => {
    const { dice } = situation;
    const job = someJob(situation, isFinishedWithNesting);
    return {
      jobId: job !== undefined && dice.chance(0.6) ? nameOfChild(situation, job) : idOf(job),
      failedItemsOnly: dice.chance(0.2),
      markSucceeded: dice.chance(0.1) ? [stepName(dice.integer(0, 1))] : [],
    };
  }),

  retryWithOtherValue: rpcAction('retryJob', ifAnyJob(isFinishedWithNesting, 10), (situation) => {
    const { dice } = situation;
    const job = someJob(situation, isFinishedWithNesting);
    if (job === undefined) return {};
    return {
      jobId: dice.chance(0.5) ? nameOfChild(situation, job) : job.jobId,
      spec: { ...jobSpecToWire(job.spec), paramValues: { p0: String(dice.integer(1, 3)) } },
      keepResults: dice.chance(0.5),
    };
  }),

  // Most signals are equal, so that one which was sent before a retry is sent again after it.
  approveStep: rpcAction('signalJob', ifAnyJob(awaitsApproval, 30), (situation) => ({
    jobId: idOf(someJob(situation, awaitsApproval)),
    ...(situation.dice.chance(0.9) && {
      data: '',
      reject: false,
      idempotencyKey: situation.dice.chance(0.6) ? KEYS[0] : '',
    }),
  })),

  cancelWaitingStep: rpcAction('cancelJob', ifAnyJob(isUnfinishedWithNesting, 1), aimAtWaitingStep),
  changeWaitingStep: rpcAction('changeJob', ifAnyJob(isUnfinishedWithNesting, 1), (situation) => ({
    ...aimAtWaitingStep(situation),
    priority: 1,
    delayMs: undefined,
    payloadRef: undefined,
  })),
};

/** Names a step with the revision that it has until it is changed or its turn comes. */
function aimAtWaitingStep(situation: Situation) {
  const job = someJob(situation, isUnfinishedWithNesting);
  return { jobId: job === undefined ? idOf(job) : nameOfChild(situation, job), ifRevision: 1 };
}

function awaitsApproval({ waitReason, spec: { task, queue } }: JobRecord): boolean {
  return waitReason === 'signal' && task.kind === 'wait' && task.timeoutMs === 0 && queue === NESTING_QUEUE;
}

/** One such run at a time is enough. */
function weightOfApprovals({ dice, jobs }: Situation): number {
  if (jobs.some(awaitsApproval)) return 0.02;
  return dice.habit('approvals', [0, 10, 10]);
}

/** Nested workflows fill the small world quickly, so some logs have none of these. */
function weightOfSubmission(situation: Situation): number {
  return situation.dice.habit('nested workflows', [0, 3, 20]) * (hasRoom(situation) ? 1 : 0.03);
}

function isFinishedWithNesting(job: JobRecord): boolean {
  return isFinished(job) && job.part === undefined && stepsOf(job.spec).some(isNested);
}

function isUnfinishedWithNesting(job: JobRecord): boolean {
  return !isFinished(job) && stepsOf(job.spec).some(isNested);
}
