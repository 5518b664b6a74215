import { formatBytes, splitBySize } from '@synod/base';
import { encodeJobJson } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import type { TaskRecord } from '@synod/task-store';

/** The size limit of a job record as JSON. Only a workflow whose steps repeat large values can exceed it. */
export const MAX_RECORD_BYTES = 64 * 2 ** 20;

/** The estimated size of the jobs in one write. Redis blocks its other clients while it stores them. */
const MAX_WRITE_BYTES = 4 * 2 ** 20;

/**
 * Encodes jobs for the task store, one write at a time. The history stores a spec that many jobs share only once, so a
 * small block can take gigabytes as JSON. A job that can't be encoded or is too large is passed to `leftOut` instead,
 * so that it doesn't hold up all later jobs.
 */
export function* encodeWrites(
  jobs: readonly JobRecord[],
  leftOut: (jobId: JobId, error: unknown) => void,
): Generator<readonly TaskRecord[], void, undefined> {
  for (const batch of splitBySize(jobs, MAX_WRITE_BYTES, estimateBytes)) {
    const records: TaskRecord[] = [];
    for (const job of batch) {
      try {
        records.push(recordOf(job));
      } catch (error) {
        leftOut(job.jobId, error);
      }
    }
    yield records;
  }
}

function recordOf(job: JobRecord): TaskRecord {
  const bytes = estimateBytes(job) > MAX_RECORD_BYTES ? undefined : encodeJobJson(job);
  if (bytes === undefined || bytes.length > MAX_RECORD_BYTES) {
    throw new RangeError(`its record takes more than ${formatBytes(MAX_RECORD_BYTES)} as JSON`);
  }
  return { jobId: job.jobId, finishedAtMs: job.finishedAtMs ?? 0, bytes };
}
