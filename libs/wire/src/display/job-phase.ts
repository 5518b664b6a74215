// A phase says more than a state of the API: what an unfinished job waits for, or how a finished job has ended.
import type { ShownJob, Word } from './shown-job.js';

/** `stopping` means that the job has failed and its clean-up was cut short, but its attempt has not ended yet. */
type StoppingPhase = 'cancelling' | 'cleaningUp' | 'stopping';

export type WaitPhase =
  | 'awaitsApproval'
  | 'awaitsCall'
  | 'awaitsMessage'
  | 'awaitsRetry'
  | 'awaitsRun'
  | 'awaitsStore'
  | 'awaitsTurn'
  | 'polling'
  | 'selecting'
  | 'sleeping';

type OutcomePhase = 'skipped' | 'failedAsExpected' | 'markedSucceeded' | 'succeededWithFailures';

type Phase = Word<'JobState'> | StoppingPhase | WaitPhase | OutcomePhase;

/** What tells outcomes with the same state apart. A step of a workflow and a run of a schedule have these fields too. */
interface Outcome<State> extends Pick<ShownJob, 'skipped' | 'markedSucceeded' | 'expectedError'> {
  readonly state: State;
  readonly allowedFailures?: number | undefined;
}

const IRREGULAR_TEXTS: Readonly<Record<string, string>> = {
  failedAsExpected: 'failed (expected)',
  markedSucceeded: 'succeeded (marked)',
};

/** Undefined only if this version doesn't know the job's state. */
export function phaseOf(job: ShownJob): Phase | undefined {
  // Somebody has to give the signal, so that wait is shown even during a clean-up.
  if (job.waitReason === 'signal') return 'awaitsApproval';
  const outcome = { ...job, state: job.state, allowedFailures: job.parts?.allowedFailures };
  return stoppingPhaseOf(job) ?? waitPhaseOf(job) ?? outcomePhaseOf(outcome);
}

/** Undefined unless the job was cancelled or has failed, and has not finished yet. */
export function stoppingPhaseOf({ cancelRequested, cleanUp, finishedAtMs }: ShownJob): StoppingPhase | undefined {
  if (cleanUp?.state === 'running') return 'cleaningUp';
  if (!cancelRequested || finishedAtMs !== undefined) return undefined;
  // The API also sets `cancelRequested` for a job that nobody has cancelled, once it cleans up after a failure.
  return cleanUp?.failure === undefined ? 'cancelling' : 'stopping';
}

/** Tells how a job, a step or a run has ended. Returns its state if there is no more to say. */
export function outcomePhaseOf<State extends string | undefined>(outcome: Outcome<State>): State | OutcomePhase {
  const { state, skipped, markedSucceeded, expectedError, allowedFailures } = outcome;
  if (expectedError) return 'failedAsExpected';
  if (state === 'succeeded' && markedSucceeded) return 'markedSucceeded';
  if (skipped) return 'skipped';
  return state === 'succeeded' && allowedFailures ? 'succeededWithFailures' : state;
}

/** Writes a phase or a state for people: `awaitsRetry` becomes `awaits retry`. */
export function phaseText(phase: string): string {
  return IRREGULAR_TEXTS[phase] ?? phase.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** The phase of a running workflow that has given up its turn among the runs of its schedule. */
export function turnPhaseOf(state: string | undefined, turn: string | undefined): WaitPhase | undefined {
  if (state !== 'running' || !turn) return undefined;
  return turn === 'wanted' ? 'awaitsTurn' : 'awaitsRun';
}

function waitPhaseOf({ state, waitReason, awaitedRun, spec, parts }: ShownJob): WaitPhase | undefined {
  if (waitReason === 'message') return 'awaitsMessage';
  if (waitReason === 'stepBackOff') return 'awaitsRetry';
  if (waitReason === 'valueStore') return 'awaitsStore';
  if (waitReason === 'sleep') return 'sleeping';
  if (waitReason === 'call') return 'awaitsCall';
  if (waitReason === 'select') return 'selecting';
  if (waitReason === 'scheduleRun') return awaitedRun?.status === 'ready' ? 'awaitsTurn' : 'awaitsRun';
  if (waitReason === 'snooze' && spec?.poll !== undefined) return 'polling';
  return turnPhaseOf(state, parts?.turn);
}
