import { isUtf8 } from 'node:buffer';
import { clientError, SynodClientError } from '../errors.js';
import type { Attempt, Job } from '../generated/api-types.js';
import { resultBytesOf } from '../stored-values/stored-results.js';
import { valueChanged, warnOfField, type Place } from '../values/field-warnings.js';
import { parseJson } from '../values/read-json.js';

const RESULT: Place = { name: 'result', owner: 'a job' };
const EXACT_RESULT = "the bytes in `result` of the job's last attempt";
const NOT_TEXT = valueChanged(`is binary, and is changed when it is read as text: read ${EXACT_RESULT}`);

/**
 * The error for a job that finished without succeeding. `job.state` gives the outcome. For a failed job, `cause` is the
 * last attempt's error: the name, message and stack of the error that the handler threw, or the end of the command's
 * stderr.
 */
export class JobFailedError extends SynodClientError {
  constructor(readonly job: Job) {
    const { jobId, state, cancelReason, attempts } = job;
    const cause = state === 'failed' ? causeOfFailure(job) : undefined;
    const why = state === 'cancelled' ? cancelReason : (job.parts?.failure ?? cause?.text ?? cancelReason);
    const tryCount = attempts.filter((attempt) => attempt.state !== 'snoozed').length;
    const tries = state === 'failed' && tryCount > 1 && !job.cleanUp ? ` after ${tryCount} attempts` : '';
    const facts = { reason: '', addresses: [], violations: [], retryAfterMs: undefined, idempotencyKey: undefined };
    super(
      { code: 'jobFailed', ...facts },
      `job ${jobId} ${state === 'cancelled' ? 'was cancelled' : state}${tries}${why === '' ? '' : `: ${why}`}`,
      cause && { cause: cause.error },
    );
  }
}

interface Cause {
  readonly text: string;
  readonly error: Error;
}

/** If the job has cleaned up, its last attempt is not the one that failed it. */
function causeOfFailure({ cleanUp, attempts }: Job): Cause | undefined {
  if (cleanUp?.failure) {
    const { type, message } = cleanUp.failure;
    return { text: message, error: Object.assign(new Error(message), { name: type }) };
  }
  const last = attempts.at(-1);
  return last === undefined || last.state === 'succeeded' ? undefined : causeOf(last);
}

function causeOf(last: Attempt): Cause {
  const { state, errorType, exitCode, signal, stderrTail } = last;
  const message = last.message || (exitCode === undefined ? signal : `exit status ${exitCode}`) || state;
  const text = errorType === '' ? message : `${errorType}: ${message}`;
  const error = new Error(message);
  if (errorType !== '') error.name = errorType;
  error.stack = Buffer.from(stderrTail).toString().trimEnd() || text;
  return { text, error };
}

/**
 * Returns the value that a finished job's handler returned, or the data of a `wait` step's signal. JSON is parsed,
 * other text is returned as a string, and an empty result is undefined. The type `Result` is not checked at run time.
 * @throws JobFailedError unless the job succeeded
 * @throws SynodClientError `notFound` for a step or an array task whose record was deleted or is no longer kept
 * @throws SynodClientError if the result is in the value store, and has expired or was not loaded, as in a listed job
 * @throws SynodClientError with the reason `RESULT_MASKED` if a secret was masked in the result
 */
export function resultOf<Result = unknown>(job: Job): Result {
  if (job.state !== 'succeeded') throw new JobFailedError(job);
  const waitResult = job.awaitedRun?.result;
  if (waitResult !== undefined) return parseResult(waitResult, RESULT) as Result;
  if (job.signal !== undefined) return parseResult(job.signal.data, RESULT) as Result;
  if (job.attemptsNotKept) {
    const message = `job ${job.jobId} has succeeded, but its result was deleted or is no longer kept`;
    throw clientError('notFound', message, { reason: 'JOB_UNKNOWN' });
  }
  if (job.attempts.at(-1)?.resultMasked) throw maskedResultError(`job ${job.jobId}`);
  const bytes = Buffer.from(resultBytesOf(job) ?? []);
  // A command's output may have been cut inside a character, so only a handler's result counts as binary.
  if (!isUtf8(bytes) && job.spec.handler) warnOfField(placeOfResult(job), [], NOT_TEXT);
  return parseResult(bytes.toString(), RESULT) as Result;
}

/** The error for a read of a result that differs from what `owner`, a job or a step, has produced. */
export function maskedResultError(owner: string): SynodClientError {
  const advice = "keep secrets out of results, or use a secret that doesn't occur in the data";
  const message = `${owner} has succeeded, but a secret was masked in its result: ${advice}`;
  return clientError('failedPrecondition', message, { reason: 'RESULT_MASKED' });
}

function placeOfResult({ spec }: Job): Place {
  return { name: 'result', owner: spec.handler ? `the handler ${spec.handler.handler}` : 'a job' };
}

/** Parses a result as JSON. Returns the text itself if it is not JSON, and undefined if it is empty. */
export function parseResult(text: string, place?: Place): unknown {
  if (text === '') return undefined;
  try {
    return parseJson(text, place);
  } catch {
    return text;
  }
}
