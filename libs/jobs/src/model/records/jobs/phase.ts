// Where a job is in its life. The phase is derived from stored fields, and is not stored itself. This is the only file
// that decides by `cancelRequested`, which is also true while a job that nobody cancelled cleans up after a failure.
import type { Journal } from '../journals/journal.js';
import type { JobState } from './job.js';
import type { WaitReason } from './wait-reasons.js';

/** The phases of a job that is stopping: it was cancelled or has failed, but has not finished yet. */
const STOPPING_PHASES = [
  'cancelling',
  'interrupting',
  'awaitingCalledJobs',
  'cleaningUpAfterCancel',
  'cleaningUpAfterFailure',
  'abortingCleanUp',
  'parentCancelling',
  'parentFailing',
] as const;
const STOPPING: ReadonlySet<Phase> = new Set(STOPPING_PHASES);

/** `life-cycle/phase-descriptions.ts` describes each phase, and `transition-table.ts` lists the moves between them. */
export type Phase = 'new' | JobState | 'parentRunning' | (typeof STOPPING_PHASES)[number];

/** What can move a job from one phase to another. `life-cycle/phase-descriptions.ts` describes each cause. */
export type Cause =
  | 'begin'
  | 'waitOver'
  | 'reschedule'
  | 'blocked'
  | 'expire'
  | 'cannotRun'
  | 'waitStepOver'
  | 'assign'
  | 'start'
  | 'givenBack'
  | 'attemptSucceeded'
  | 'attemptFailed'
  | 'attemptCancelled'
  | 'attemptLost'
  | 'attemptSnoozed'
  | 'cancel'
  | 'forceCancel'
  | 'calledJobsEnded'
  | 'cleanUpTimedOut'
  | 'parentFailed'
  | 'childrenEnded'
  | 'retry';

/** The fields that a phase is derived from. Both a job's record and its mutable entry have them. */
export interface PhaseFields {
  readonly state: JobState;
  readonly cancelRequested: boolean;
  readonly waitReason?: WaitReason | undefined;
  readonly attempts: readonly { readonly attempt: number }[];
  readonly journal?: Journal | undefined;
  readonly parts?: { readonly failure: string } | undefined;
}

export function phaseOf(job: PhaseFields): Phase {
  const { state, parts } = job;
  if (state === 'succeeded' || state === 'failed' || state === 'cancelled' || state === 'expired') return state;
  if (job.cancelRequested) return parts === undefined ? stoppingPhaseOf(job) : 'parentCancelling';
  if (state === 'running' && parts !== undefined) return parts.failure === '' ? 'parentRunning' : 'parentFailing';
  return state === 'waiting' && job.waitReason === undefined ? 'new' : state;
}

function stoppingPhaseOf(job: PhaseFields): Phase {
  const cleanUp = job.journal?.cleanUp;
  if (cleanUp?.state !== 'running') return hasCleanUpAttempt(job) ? 'abortingCleanUp' : 'cancelling';
  const isOnWorker = job.state === 'assigned' || job.state === 'running';
  if (isOnWorker && !hasCleanUpAttempt(job)) return 'interrupting';
  if (cleanUp.awaitsCalledJobs) return 'awaitingCalledJobs';
  return cleanUp.failure === undefined ? 'cleaningUpAfterCancel' : 'cleaningUpAfterFailure';
}

/** Whether the job was cancelled or has failed, but has not finished yet. */
export function isStopping(job: PhaseFields): boolean {
  return STOPPING.has(phaseOf(job));
}

/** Like {@link isStopping}, but false for a parent that has failed by itself. That parent can still be cancelled. */
export function isCancelledOrCleaningUp(job: PhaseFields): boolean {
  const phase = phaseOf(job);
  return phase !== 'parentFailing' && STOPPING.has(phase);
}

/** Whether the job's handler is cleaning up, or will do so once its attempt and its called jobs have stopped. */
export function isCleaningUp(job: PhaseFields): boolean {
  const phase = phaseOf(job);
  return (
    phase === 'interrupting' ||
    phase === 'awaitingCalledJobs' ||
    phase === 'cleaningUpAfterCancel' ||
    phase === 'cleaningUpAfterFailure'
  );
}

/** Whether the job's attempt has to stop. An attempt that cleans up may go on while it has time. */
export function mustAttemptStop(job: PhaseFields): boolean {
  const phase = phaseOf(job);
  return phase === 'cancelling' || phase === 'interrupting' || phase === 'abortingCleanUp';
}

/** Whether the job's last attempt was assigned in order to clean up. */
export function hasCleanUpAttempt({ journal, attempts }: PhaseFields): boolean {
  return journal?.cleanUp !== undefined && (attempts.at(-1)?.attempt ?? 0) > journal.cleanUp.afterAttempt;
}

/** Whether only another job of a shared unique key keeps a clean-up from beginning. Its time doesn't run meanwhile. */
export function awaitsKeyToCleanUp(job: PhaseFields): boolean {
  if (job.waitReason !== 'uniqueKey' || !job.journal?.sharesKey || hasCleanUpAttempt(job)) return false;
  const phase = phaseOf(job);
  return phase === 'cleaningUpAfterCancel' || phase === 'cleaningUpAfterFailure';
}

/** Whether a finished job had been cancelled. It may still have succeeded or failed, if its work ended first. */
export function endedAfterCancel({ cancelRequested }: Pick<PhaseFields, 'cancelRequested'>): boolean {
  return cancelRequested;
}
