import type { Calls } from '../connection/calls.js';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type { Attempt, Job } from '../generated/api-types.js';
import { readValue, type DownloadOptions } from './transfers.js';

export interface LoadResultOptions {
  /** If false, a result in the value store is not downloaded, and only `resultRef` names it. Defaults to true. */
  readonly loadResult?: boolean;
}

/** Why the stored result of an attempt could not be loaded. */
const loadFailures = new WeakMap<Attempt, SynodClientError>();

/**
 * Downloads the stored result of the job's last attempt into that attempt's `result`. Never rejects: the job is worth
 * having without its result, and {@link resultBytesOf} reports the failure.
 */
export async function loadStoredResult(calls: Calls, job: Job, options: DownloadOptions): Promise<void> {
  const last = job.attempts.at(-1);
  if (last?.resultRef === undefined || last.resultRef.expired) return;
  try {
    Object.assign(last, { result: await readValue(calls, { jobId: job.jobId }, last.resultRef, options) });
  } catch (error) {
    loadFailures.set(last, toClientError(error));
  }
}

/**
 * Returns the result of the job's last attempt.
 * @throws SynodClientError if that result is in the value store, and was not loaded
 */
export function resultBytesOf({ jobId, attempts }: Job): Uint8Array | undefined {
  const last = attempts.at(-1);
  if (last?.resultRef === undefined || last.result.length > 0) return last?.result;
  const start = `job ${jobId} has succeeded, but its result (the value ${last.resultRef.sha256})`;
  if (last.resultRef.expired) throw clientError('notFound', `${start} has expired`, { reason: 'VALUE_EXPIRED' });
  const cause = loadFailures.get(last);
  if (cause === undefined) {
    const message = `${start} is in the value store, and was not loaded: read the job with \`get\` or \`wait\``;
    throw clientError('failedPrecondition', message, { reason: 'RESULT_NOT_LOADED' });
  }
  // A call that its caller aborts returns no job, so only a wait's own time limit is left as the cause.
  if (cause.code === 'cancelled') throw clientError('waitTimedOut', `${start} was not loaded within timeoutMs`);
  throw clientError(cause.code, `${start} could not be loaded: ${cause.message}`, { ...cause.facts, cause });
}
