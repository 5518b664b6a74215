// A job's whole life. `docs/internals/life-cycle.md` is generated from this file, with `npm run reference`.
// Tests, the simulator and the fuzzer assert every transition against it, and a transcript has to reach every row.
import type { Cause, Phase } from '../model/records/jobs/phase.js';

/** A job in one of the phases `from` may move to the phase `to`, by one of the causes `on`. */
export interface TransitionRow {
  readonly from: readonly Phase[];
  readonly on: readonly Cause[];
  readonly to: Phase;
  /** The row's condition. Of several rows for the same phase and cause, the first that applies counts. */
  readonly when?: string;
}

const BEFORE_ATTEMPT: readonly Phase[] = ['waiting', 'ready'];
const ON_WORKER: readonly Phase[] = ['assigned', 'running'];
const CLEANING_UP: readonly Phase[] = ['cleaningUpAfterCancel', 'cleaningUpAfterFailure'];
const FINISHED: readonly Phase[] = ['succeeded', 'failed', 'cancelled', 'expired'];
const UNSUCCESSFUL_END: readonly Cause[] = ['attemptFailed', 'attemptCancelled', 'attemptLost'];
const ANY_END: readonly Cause[] = ['attemptSucceeded', ...UNSUCCESSFUL_END];
const ANY_CANCEL: readonly Cause[] = ['cancel', 'forceCancel'];
const ABORT: readonly Cause[] = ['forceCancel', 'cleanUpTimedOut'];

const WAITING: readonly TransitionRow[] = [
  {
    from: ['new'],
    on: ['begin'],
    to: 'cleaningUpAfterCancel',
    when: 'it is a retried child job that resumes its clean-up after a cancellation',
  },
  {
    from: ['new'],
    on: ['begin'],
    to: 'cleaningUpAfterFailure',
    when: 'it is a retried child job that resumes its clean-up after a failure',
  },
  {
    from: ['new'],
    on: ['begin'],
    to: 'waiting',
    when: 'a check holds it back, it awaits its turn, or it is a `wait` step',
  },
  { from: ['new'], on: ['begin'], to: 'parentRunning', when: 'it is a parent' },
  { from: ['new'], on: ['begin'], to: 'ready', when: 'it does not end at once, by `waitStepOver` or `cannotRun`' },
  { from: ['ready'], on: ['reschedule', 'blocked'], to: 'waiting', when: 'it has to wait now' },
  {
    from: BEFORE_ATTEMPT,
    on: ['waitOver', 'reschedule'],
    to: 'parentRunning',
    when: 'it is a parent, and passes the checks',
  },
  { from: ['waiting'], on: ['waitOver', 'reschedule'], to: 'ready', when: 'it passes the checks' },
  {
    from: ['new', 'waiting'],
    on: ['waitStepOver'],
    to: 'failed',
    when: 'it was rejected or timed out, or its day cannot come',
  },
  { from: ['new', 'waiting'], on: ['waitStepOver'], to: 'succeeded' },
  { from: BEFORE_ATTEMPT, on: ['expire'], to: 'expired', when: 'it has never started, and was never retried by hand' },
  { from: BEFORE_ATTEMPT, on: ['cannotRun'], to: 'failed' },
  {
    from: ['new'],
    on: ['cannotRun'],
    to: 'failed',
    when: 'it is a nested workflow whose item has no value for a parameter',
  },
];

const ATTEMPTS: readonly TransitionRow[] = [
  { from: ['ready'], on: ['assign'], to: 'assigned' },
  { from: ['assigned'], on: ['start'], to: 'running' },
  { from: ['assigned'], on: ['givenBack'], to: 'ready' },
  {
    from: [...ON_WORKER, 'cancelling', 'interrupting', 'cleaningUpAfterCancel', 'abortingCleanUp'],
    on: ['attemptSucceeded'],
    to: 'failed',
    when: 'it would succeed, but its workflow needs its result and cannot keep it',
  },
  { from: ON_WORKER, on: ['attemptSucceeded'], to: 'succeeded' },
  {
    from: ON_WORKER,
    on: ['attemptSnoozed'],
    to: 'waiting',
    when: 'it has something to wait for, such as a `select` or `cancelCall` without a winner',
  },
  { from: ON_WORKER, on: ['attemptSnoozed'], to: 'ready' },
  {
    from: ON_WORKER,
    on: ['attemptFailed', 'attemptLost'],
    to: 'waiting',
    when: 'it gets another attempt after a back-off',
  },
  { from: ON_WORKER, on: ['attemptFailed', 'attemptLost'], to: 'ready', when: 'it gets another attempt at once' },
  {
    from: ON_WORKER,
    on: UNSUCCESSFUL_END,
    to: 'awaitingCalledJobs',
    when: 'its handler could not catch the failure, and it has work to undo and open calls',
  },
  {
    from: ON_WORKER,
    on: UNSUCCESSFUL_END,
    to: 'cleaningUpAfterFailure',
    when: 'its handler could not catch the failure, and it has work to undo',
  },
  { from: ON_WORKER, on: UNSUCCESSFUL_END, to: 'failed' },
];

const CANCELLATION: readonly TransitionRow[] = [
  { from: BEFORE_ATTEMPT, on: ['cancel'], to: 'awaitingCalledJobs', when: 'it has work to undo and open calls' },
  { from: BEFORE_ATTEMPT, on: ['cancel'], to: 'cleaningUpAfterCancel', when: 'it has work to undo' },
  { from: BEFORE_ATTEMPT, on: ANY_CANCEL, to: 'cancelled' },
  { from: ON_WORKER, on: ['cancel'], to: 'interrupting', when: 'it has work to undo' },
  { from: ON_WORKER, on: ANY_CANCEL, to: 'cancelling' },
  {
    from: ['cancelling'],
    on: ['attemptSucceeded'],
    to: 'cancelled',
    when: 'it had work to undo when it was cancelled, and its handler has seen the cancellation',
  },
  { from: ['cancelling'], on: ['attemptSucceeded'], to: 'succeeded' },
  { from: ['cancelling'], on: ['attemptFailed'], to: 'cancelled', when: 'it had work to undo when it was cancelled' },
  { from: ['cancelling'], on: ['attemptFailed'], to: 'failed' },
  { from: ['cancelling'], on: ['attemptCancelled', 'attemptLost', 'givenBack'], to: 'cancelled' },
];

const CLEAN_UPS: readonly TransitionRow[] = [
  {
    from: ['interrupting', 'cleaningUpAfterCancel', 'abortingCleanUp'],
    on: ['attemptSucceeded'],
    to: 'succeeded',
    when: 'it was cancelled, but its handler has done all its work without seeing that',
  },
  {
    from: ['interrupting'],
    on: [...UNSUCCESSFUL_END, 'givenBack'],
    to: 'cancelled',
    when: 'it turns out to have no work to undo',
  },
  { from: ['interrupting'], on: ANY_END, to: 'awaitingCalledJobs', when: 'its called jobs have not all ended' },
  { from: ['interrupting'], on: ANY_END, to: 'cleaningUpAfterCancel' },
  { from: ['interrupting'], on: ABORT, to: 'cancelling' },
  {
    from: ['awaitingCalledJobs'],
    on: ['calledJobsEnded'],
    to: 'cleaningUpAfterFailure',
    when: 'a failure has started its clean-up',
  },
  { from: ['awaitingCalledJobs'], on: ['calledJobsEnded'], to: 'cleaningUpAfterCancel' },
  {
    from: ['awaitingCalledJobs'],
    on: ['forceCancel', 'cannotRun'],
    to: 'failed',
    when: 'a failure has started its clean-up',
  },
  { from: ['awaitingCalledJobs'], on: ['forceCancel', 'cannotRun'], to: 'cancelled' },
  { from: CLEANING_UP, on: ABORT, to: 'abortingCleanUp', when: 'it has an attempt' },
  {
    from: ['cleaningUpAfterCancel'],
    on: [...ANY_END, ...ABORT, 'cannotRun'],
    to: 'cancelled',
    when: 'it gets no other attempt',
  },
  {
    from: ['cleaningUpAfterFailure'],
    on: [...ANY_END, ...ABORT, 'cannotRun'],
    to: 'failed',
    when: 'it gets no other attempt',
  },
  { from: ['abortingCleanUp'], on: ANY_END, to: 'failed', when: 'a failure has started its clean-up' },
  { from: ['abortingCleanUp'], on: ANY_END, to: 'cancelled' },
];

const PARENTS: readonly TransitionRow[] = [
  { from: ['parentRunning'], on: ['parentFailed'], to: 'parentFailing' },
  { from: ['parentRunning', 'parentFailing'], on: ANY_CANCEL, to: 'parentCancelling' },
  {
    from: ['parentRunning', 'parentFailing', 'parentCancelling'],
    on: ['childrenEnded'],
    to: 'succeeded',
    when: 'it has child jobs, and none has failed or was cancelled, apart from allowed failures',
  },
  { from: ['parentRunning', 'parentFailing'], on: ['childrenEnded'], to: 'failed' },
  {
    from: ['parentCancelling'],
    on: ['childrenEnded'],
    to: 'failed',
    when: 'it had timed out before, and has run `always` steps for that',
  },
  { from: ['parentCancelling'], on: ['childrenEnded'], to: 'cancelled' },
  {
    from: ['parentRunning', 'parentFailing', 'parentCancelling'],
    on: ['cannotRun'],
    to: 'failed',
    when: 'it has no child jobs yet',
  },
];

const RETRIES: readonly TransitionRow[] = [
  {
    from: ['cancelled'],
    on: ['retry'],
    to: 'cleaningUpAfterCancel',
    when: 'it resumes an unfinished clean-up that had begun to undo its work',
  },
  {
    from: ['failed'],
    on: ['retry'],
    to: 'cleaningUpAfterFailure',
    when: 'it resumes an unfinished clean-up that had begun to undo its work',
  },
  {
    from: FINISHED,
    on: ['retry'],
    to: 'waiting',
    when: 'it awaits its turn, a unique key that it shares, or its caller',
  },
  { from: FINISHED, on: ['retry'], to: 'parentRunning', when: 'it is a parent' },
  { from: FINISHED, on: ['retry'], to: 'ready' },
];

/**
 * All legal transitions, by the heading of their section. A cause that leaves the phase as it is needs no row, but all
 * rows for that phase and cause must then have a condition.
 */
export const TRANSITIONS: Readonly<Record<string, readonly TransitionRow[]>> = {
  'Before an attempt': WAITING,
  Attempts: ATTEMPTS,
  Cancellation: CANCELLATION,
  'Clean-ups': CLEAN_UPS,
  Parents: PARENTS,
  'Manual retries': RETRIES,
};

export const TRANSITION_ROWS: readonly TransitionRow[] = Object.values(TRANSITIONS).flat();

/** Finds the row without a condition for this phase and cause. If there is one, the job must leave its phase. */
export function findUnconditionalTransition(from: Phase, cause: Cause): TransitionRow | undefined {
  return TRANSITION_ROWS.find((row) => row.when === undefined && row.from.includes(from) && row.on.includes(cause));
}

export function findTransition(from: Phase, cause: Cause, to: Phase): TransitionRow | undefined {
  return TRANSITION_ROWS.find((row) => row.to === to && row.from.includes(from) && row.on.includes(cause));
}
