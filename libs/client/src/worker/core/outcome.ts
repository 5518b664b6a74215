import { ERROR_TYPE_MAX_CHARACTERS, MESSAGE_MAX_CHARACTERS, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireAttemptEndInput, WireAttemptReportInput } from '@synod/wire';
import { decimalToWire } from '../../convert/integers.js';
import { validStart } from '../../values/text-of.js';
import type { HeldAttempt } from './attempt.js';
import type { StopCause } from './attempt-state.js';
import { JobCancelled } from '../durable/errors.js';
import { replayAdvice } from '../durable/step-errors.js';
import { resultBytes } from './result-bytes.js';
import type { HandlerResult } from '../handlers/context.js';
import { addNote } from '../handlers/retries.js';
import { endOfSnooze, endOfSuspension, type Deferral } from '../handlers/snooze.js';
import { describeThrown } from '../handlers/thrown.js';
import type { StoreProblem } from '../stored-values/attempt-store.js';
import { endOfStoreWait } from '../stored-values/stored-ends.js';
import { sizeProblem } from '../stored-values/too-large.js';

/** The error type by which the cluster knows a crash. */
export const CRASHED = 'ProcessCrashed';

const encoder = new TextEncoder();

function failed(message: string): WireAttemptEndInput {
  return { outcome: 'ATTEMPT_STATE_FAILED', message: validStart(message, MESSAGE_MAX_CHARACTERS) };
}

/** Builds the outcome of an attempt whose handler returned. */
export function endOfResult(attempt: HeldAttempt, result: HandlerResult): WireAttemptEndInput {
  const { stop } = attempt.state;
  if (stop?.cause === 'uncaughtError') return stop.end;
  if (attempt.misuse !== undefined) return endOfError(attempt, attempt.misuse);
  if (attempt.deferral !== undefined) return endOfDeferral(attempt.deferral, stop?.cause);
  if (attempt.retryRequest !== undefined) return endOfError(attempt, attempt.retryRequest);
  // Discard the handler's result if the attempt was told to stop, for example after a timeout. The cluster may already
  // have started another attempt of the job. Cancellation is the exception: a cancelled attempt keeps its result.
  if (stop !== undefined && stop.cause !== 'cancelled') return endOfCause(stop.cause);
  if (attempt.durableRun?.cancellation.hasHitSteps) return endOfCause('cancelled');
  try {
    const bytes = resultBytes(result, attempt.handlerName);
    if (bytes === undefined) return { outcome: 'ATTEMPT_STATE_SUCCEEDED' };
    const problem = bytes.length > RESULT_MAX_BYTES && sizeProblem(bytes.length, RESULT_MAX_BYTES, attempt.hasStore);
    if (problem) return failed(`the handler's result ${problem}`);
    return { outcome: 'ATTEMPT_STATE_SUCCEEDED', result: bytes };
  } catch (error) {
    return failed(`the handler's ${describeThrown(error, attempt.secretMask).message}`);
  }
}

/** Builds the outcome of an attempt whose handler threw. */
export function endOfError(attempt: HeldAttempt, error: unknown): WireAttemptEndInput {
  const { stop } = attempt.state;
  if (stop?.cause === 'uncaughtError') return stop.end;
  if (attempt.misuse !== undefined && stop === undefined) return endOfMisuse(attempt, attempt.misuse);
  if (attempt.deferral !== undefined) return endOfDeferral(attempt.deferral, stop?.cause);
  if (stop !== undefined) return endOfCause(stop.cause);
  const { retryRequest } = attempt;
  if (attempt.cleansUp && retryRequest === undefined && isJobCancelled(attempt, error))
    return { outcome: 'ATTEMPT_STATE_SUCCEEDED' };
  const failure = retryRequest ? (retryRequest.cause ?? retryRequest) : error;
  const end = endOfThrown(attempt, failure);
  const advice = replayAdvice(attempt.jobId, failure);
  if (advice !== undefined) addNote(end, advice);
  attempt.retries.advise(end, error);
  return end;
}

/**
 * Builds the outcome of an attempt whose work has thrown where the handler couldn't catch it. If that ends a job with a
 * clean-up, the error is reported as a crash, because the cluster starts no clean-up after an ordinary error.
 */
export function endOfUncaughtError(attempt: HeldAttempt, error: unknown): WireAttemptEndInput {
  const end = endOfError(attempt, error);
  if (attempt.deferral !== undefined || !attempt.wouldCleanUpAfter(end)) return end;
  return {
    ...end,
    ...failed(`uncaught ${end.errorType ?? 'error'}: ${end.message}`),
    errorType: CRASHED,
    // The job's policy may rule out a retry by the error's own name.
    retryAdvice: { isFinal: true },
  };
}

/** Builds the outcome of an attempt whose inputs could not be read, or whose outcome could not be stored. */
export function endOfStoreProblem(attempt: HeldAttempt, problem: StoreProblem): WireAttemptEndInput {
  if (problem.kind === 'stopped') return endOfCause(attempt.state.stop?.cause ?? 'stopped');
  if (problem.kind === 'unavailable') return endOfStoreWait(problem.message);
  attempt.recordMisuse(problem);
  return endOfMisuse(attempt, problem);
}

/** Whether the handler has ended by throwing its cancellation again, which finishes the clean-up. */
function isJobCancelled({ state, durableRun }: HeldAttempt, error: unknown): boolean {
  return state.hasHandlerEnded && durableRun?.cancellation.wasThrown === true && error instanceof JobCancelled;
}

/** A misuse of durable steps ends the job, even if the handler has asked for a retry. */
function endOfMisuse(attempt: HeldAttempt, error: Error): WireAttemptEndInput {
  const end = endOfThrown(attempt, error);
  end.retryAdvice = { isFinal: true };
  return end;
}

function endOfThrown(attempt: HeldAttempt, thrown: unknown): WireAttemptEndInput {
  const { name, message, stack } = describeThrown(thrown, attempt.secretMask);
  const end = failed(message);
  // The error's name becomes the attempt's error type. A job is not retried if its retry policy lists that type in
  // `notRetriedErrors`.
  if (name !== undefined) end.errorType = validStart(name, ERROR_TYPE_MAX_CHARACTERS);
  // The stack goes to stderr, as it would for a process that dies of an uncaught error.
  if (stack !== undefined) end.stderrTail = encoder.encode(`${stack}\n`);
  return end;
}

/** A request to stop takes precedence over a deferral. A drain is the exception, since a deferral frees the worker too. */
function endOfDeferral(deferral: Deferral, cause: StopCause | undefined): WireAttemptEndInput {
  if (cause !== undefined && cause !== 'evicted') return endOfCause(cause);
  switch (deferral.kind) {
    case 'snoozed':
      return { ...endOfSnooze(deferral.delayMs), ...(deferral.isGivenBack && { errorType: 'givenBack' }) };
    case 'heldByPatch':
      return { ...endOfSnooze(deferral.delayMs), errorType: 'heldByPatch', message: deferral.message };
    case 'suspended':
      return endOfSuspension(deferral.waitName);
    case 'restarted':
      return { outcome: 'ATTEMPT_STATE_FAILED', restart: { payload: deferral.payload } };
    case 'waitsForStore':
      return endOfStoreWait(deferral.cause);
  }
}

/** Builds the outcome of an attempt that was asked to stop. */
export function endOfCause(cause: StopCause, detail = ''): WireAttemptEndInput {
  switch (cause) {
    case 'cancelled':
      return { outcome: 'ATTEMPT_STATE_CANCELLED', message: detail };
    case 'timedOut':
      return { outcome: 'ATTEMPT_STATE_TIMED_OUT', message: detail };
    case 'uncaughtError':
      return failed(detail);
    case 'leaseLapsed':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'no coordinator acknowledged a heartbeat in time' };
    case 'evicted':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'drained' };
    case 'outdated':
    case 'notHeld':
    case 'stopped':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'the worker gave it up' };
  }
}

/** Builds the report that an attempt has started. */
export function startReport(attempt: HeldAttempt): WireAttemptReportInput {
  const { jobId, attempt: number, fencingToken, state } = attempt;
  return { jobId, attempt: number, fencingToken: decimalToWire(fencingToken), startedAtMs: state.start?.wallMs };
}

/**
 * Builds the report that an attempt has ended. It repeats the start time, in case the start was never reported.
 * Repeating it is harmless: a coordinator ignores a start that it has already recorded.
 */
export function endReport(
  attempt: HeldAttempt,
  finishedAtMs: number,
  end: WireAttemptEndInput,
): WireAttemptReportInput {
  // The fields are listed explicitly, because spreading an object would dominate the cost of this hot path.
  const { jobId, attempt: number, fencingToken, writtenLog } = attempt;
  const startedAtMs = attempt.state.start?.wallMs;
  if (writtenLog !== undefined) end.stdoutTail = writtenLog.tail();
  if (attempt.progressValue !== undefined) end.progressValue = attempt.progressValue;
  // A step or an item keeps a result that it has stored only for its workflow.
  if (end.resultRef && (attempt.parentId === undefined || Number(end.resultRef.sizeBytes) > RESULT_MAX_BYTES)) {
    delete end.result;
  }
  return { jobId, attempt: number, fencingToken: decimalToWire(fencingToken), startedAtMs, finishedAtMs, end };
}
