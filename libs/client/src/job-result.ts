import { SynodClientError } from './errors.js';
import type { Attempt, Job } from './generated/api-types.js';

/**
 * A job ended otherwise than by success: `job.state` says how. `cause` is what its last attempt failed with, as the worker saw it: name,
 * message and stack of the error that a handler threw, or the end of a command's stderr.
 */
export class JobFailedError extends SynodClientError {
  constructor(readonly job: Job) {
    const { jobId, state, cancelReason, attempts } = job;
    const last = attempts.at(-1);
    const cause = state === 'failed' && last !== undefined && last.state !== 'succeeded' ? causeOf(last) : undefined;
    const why = state === 'cancelled' ? cancelReason : (job.parts?.failure ?? cause?.text ?? cancelReason);
    const tries = state === 'failed' && attempts.length > 1 ? ` after ${attempts.length} attempts` : '';
    const facts = { reason: '', addresses: [], violations: [], retryAfterMs: undefined, idempotencyKey: undefined };
    super(
      { code: 'jobFailed', ...facts },
      `job ${jobId} ${state === 'cancelled' ? 'was cancelled' : state}${tries}${why === '' ? '' : `: ${why}`}`,
      cause && { cause: cause.error },
    );
  }
}

function causeOf(last: Attempt): { readonly text: string; readonly error: Error } {
  const { state, errorType, exitCode, signal, stderrTail } = last;
  const message = last.message || (exitCode === undefined ? signal : `exit status ${exitCode}`) || state;
  const text = errorType === '' ? message : `${errorType}: ${message}`;
  const error = new Error(message);
  if (errorType !== '') error.name = errorType;
  error.stack = Buffer.from(stderrTail).toString().trimEnd() || text;
  return { text, error };
}

/**
 * What the handler of an ended job returned: JSON as the value that it says, other text as it is, undefined for nothing. The type is what
 * the caller expects.
 * @throws JobFailedError unless the job succeeded
 */
export function resultOf<Result = unknown>(job: Job): Result {
  if (job.state !== 'succeeded') throw new JobFailedError(job);
  return resultValue(Buffer.from(job.attempts.at(-1)?.result ?? []).toString());
}

/** The same of a result's text. */
export function resultValue<Result>(text: string): Result {
  if (text === '') return undefined as Result;
  try {
    return JSON.parse(text) as Result;
  } catch {
    return text as Result;
  }
}
