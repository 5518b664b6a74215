import { types } from 'node:util';
import { ERROR_TYPE_MAX_CHARACTERS, MESSAGE_MAX_CHARACTERS, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireAttemptEndInput, WireAttemptReportInput } from '@synod/wire';
import type { EndCause, HeldAttempt } from './attempt.js';
import { endOfSnooze } from './snooze.js';

const encoder = new TextEncoder();

/** A handler's return value, or a promise of it. Bytes and strings are stored unchanged, and other values as JSON. */
export type HandlerResult = unknown;

function encodeResult(result: HandlerResult): Uint8Array | undefined {
  if (result === undefined || result === null) return undefined;
  if (types.isUint8Array(result)) return result;
  return encoder.encode(typeof result === 'string' ? result : JSON.stringify(result));
}

function failed(message: string): WireAttemptEndInput {
  return { outcome: 'ATTEMPT_STATE_FAILED', message: message.slice(0, MESSAGE_MAX_CHARACTERS) };
}

/** Builds the outcome of an attempt whose handler returned. */
export function endOfResult(attempt: HeldAttempt, result: HandlerResult): WireAttemptEndInput {
  if (attempt.snoozeMs !== undefined) return endAfterSnooze(attempt.snoozeMs, attempt.endCause);
  // Discard the handler's result if the attempt was told to stop, for example after a timeout. The cluster may already
  // have started another attempt of the job. Cancellation is the exception: a cancelled attempt keeps its result.
  if (attempt.endCause !== undefined && attempt.endCause !== 'cancelled') return endOfCause(attempt.endCause);
  try {
    const bytes = encodeResult(result);
    if (bytes === undefined) return { outcome: 'ATTEMPT_STATE_SUCCEEDED' };
    if (bytes.length > RESULT_MAX_BYTES)
      return failed(
        `the handler's result has ${bytes.length} bytes, more than ${RESULT_MAX_BYTES}: store it and return where`,
      );
    return { outcome: 'ATTEMPT_STATE_SUCCEEDED', result: bytes };
  } catch (error) {
    return failed(`the handler's result can't be written as JSON: ${String(error)}`);
  }
}

/** Builds the outcome of an attempt whose handler threw. */
export function endOfError(attempt: HeldAttempt, error: unknown): WireAttemptEndInput {
  if (attempt.snoozeMs !== undefined) return endAfterSnooze(attempt.snoozeMs, attempt.endCause);
  if (attempt.endCause !== undefined) return endOfCause(attempt.endCause);
  if (!isError(error)) return failed(String(error));
  return {
    ...failed(error.message || error.name),
    // The error's name becomes the attempt's error type. A job is not retried if its retry policy lists that type in
    // `notRetriedErrors`.
    errorType: error.name.slice(0, ERROR_TYPE_MAX_CHARACTERS),
    // The stack goes to stderr, as it would for a process that dies of an uncaught error.
    stderrTail: encoder.encode(`${stackOf(error)}\n`).subarray(0, STACK_MAX_BYTES),
  };
}

/** A request to stop takes precedence over a snooze. A drain is the exception, since a snooze frees the worker too. */
function endAfterSnooze(snoozeMs: number, cause: EndCause | undefined): WireAttemptEndInput {
  return cause === undefined || cause === 'evicted' ? endOfSnooze(snoozeMs) : endOfCause(cause);
}

/** Whether the value is an Error. Unlike `instanceof`, this also recognizes errors created in another VM context. */
function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}

/**
 * The size limit of the stack trace that is reported as a failed attempt's stderr. The limit is below 4 KiB, because
 * clients assume that reported output of 4 KiB was truncated.
 */
const STACK_MAX_BYTES = 4_000;
const MAX_CAUSES = 3;

/**
 * Formats an error's stack and its causes. Other properties are omitted, because they may contain secrets such as
 * request headers.
 */
function stackOf(error: Error, causes = MAX_CAUSES): string {
  const frames = error.stack?.match(/^ +at .*$/gm) ?? [];
  const stack = [`${error.name}: ${error.message}`, ...frames].join('\n');
  return causes > 0 && isError(error.cause) ? `${stack}\ncaused by ${stackOf(error.cause, causes - 1)}` : stack;
}

/** Builds the outcome of an attempt that was asked to stop. */
export function endOfCause(cause: EndCause, detail = ''): WireAttemptEndInput {
  switch (cause) {
    case 'cancelled':
      return { outcome: 'ATTEMPT_STATE_CANCELLED', message: detail };
    case 'timedOut':
      return { outcome: 'ATTEMPT_STATE_TIMED_OUT', message: detail };
    case 'leaseLapsed':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'no coordinator acknowledged a heartbeat in time' };
    case 'evicted':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'drained' };
    case 'outdated':
    case 'stopped':
      return { outcome: 'ATTEMPT_STATE_LOST', message: 'the worker gave it up' };
  }
}

/** Builds the report that an attempt has started. */
export function startReport(attempt: HeldAttempt): WireAttemptReportInput {
  const { jobId, attempt: number, fencingToken, startedAtMs } = attempt;
  return { jobId, attempt: number, fencingToken, startedAtMs };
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
  const { jobId, attempt: number, fencingToken, startedAtMs, writtenLog } = attempt;
  if (writtenLog !== undefined) end.stdoutTail = writtenLog.tail();
  return { jobId, attempt: number, fencingToken, startedAtMs, finishedAtMs, end };
}
