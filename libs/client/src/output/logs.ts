import { readGetJobLogsResponse, type WireGetJobLogsResponse } from '@synod/wire';
import type { Calls } from '../connection/calls.js';
import { abortedError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type { LogChunk } from '../generated/api-types.js';
import { getJob } from '../jobs/jobs.js';
import { readStream } from '../connection/read-stream.js';
import { ReachedOutput } from './reached-output.js';
import { isFinal, type LogOptions } from '../types.js';

/**
 * How long to keep retrying when the end of a job's output is missing and no new data arrives. Retrying can help
 * because the job's worker may reconnect.
 */
const COMPLETION_MS = 10_000;

/**
 * Streams a job's output without duplicates. If the coordinator fails, reading resumes at the same position on another
 * coordinator. With `follow`, the stream ends when the job has finished and all remaining output was read. Throws
 * `unavailable` if the end of the output can't be retrieved.
 */
export async function* readLogs(
  calls: Calls,
  jobId: string,
  options: LogOptions,
): AsyncGenerator<LogChunk, void, undefined> {
  const { follow = false, lossless = false, children = true, signal } = options;
  let { cursor = '' } = options;
  const outage = calls.outage(follow ? Infinity : calls.deadlineMs);
  const reached = new ReachedOutput(options.attempt ?? options.fromAttempt ?? 0, options.positions);
  let incompleteSinceMs: number | undefined;
  const isGivenUp = () => {
    const nowMs = calls.time.monotonicMs();
    incompleteSinceMs ??= nowMs;
    return nowMs - incompleteSinceMs > COMPLETION_MS;
  };
  while (true) {
    if (signal?.aborted) throw abortedError(signal);
    const coordinator = calls.channels.current();
    try {
      const request = { jobId, follow, lossless, whole: true, children, cursor, ...reached.request() };
      const stream = calls.channels.jobLogs(coordinator, request);
      for await (const response of readStream<WireGetJobLogsResponse>(stream, signal)) {
        calls.answered();
        outage.reset();
        // The coordinator tracks the positions of child jobs itself, in the cursor.
        const chunk = response.part === undefined ? reached.take(response) : readGetJobLogsResponse(response);
        if (chunk === undefined) continue;
        cursor = chunk.cursor ?? cursor;
        incompleteSinceMs = undefined;
        yield chunk;
      }
      if (!follow) return;
      const job = await getJob(calls, jobId, { deadlineMs: Infinity, signal });
      if (reached.isComplete(job)) {
        const later = options.attempt === undefined ? reached.attemptAfter(job) : undefined;
        if (later !== undefined) reached.goTo(later);
        else if (isFinal(job.state) || options.attempt !== undefined) return;
      } else if (isGivenUp()) return yield* reached.remainder(job);
      await outage.pause(signal);
    } catch (error) {
      const fault = toClientError(error);
      // "Not found" may only mean that this coordinator is behind and hasn't seen the new job yet. `getJob` always
      // reads up-to-date state, so it throws only if the job really doesn't exist.
      if (fault.code === 'notFound') await getJob(calls, jobId, { signal });
      else if (fault.facts.reason !== 'LOG_INCOMPLETE') await outage.handleFailure(error, coordinator, signal);
      else if (isGivenUp()) throw fault;
      await outage.pause(signal);
    }
  }
}
