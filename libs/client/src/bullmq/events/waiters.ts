import type { EventEmitter } from 'node:events';
import { findJob, getRecord } from '../jobs/find.js';
import { readResult } from '../jobs/read.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';

/** Ends each `waitUntilFinished` whose job has ended while events were lost. Such a call listens for `completed:ID`. */
export async function settleWaiters(scope: Scope, listener: EventEmitter): Promise<void> {
  const ids = listener.eventNames().flatMap((name) => /^completed:(.+)$/s.exec(String(name))?.[1] ?? []);
  await mapInParallel(ids, async (jobId) => {
    // A job that its keep policy has removed can still be fetched by a generated id.
    const job = (await findJob(scope, jobId)) ?? (await getRecord(scope, jobId));
    if (job?.state === 'succeeded') {
      listener.emit(`completed:${jobId}`, { jobId, returnvalue: JSON.parse(await readResult(scope, job)) as unknown });
    } else if (!job || job.state === 'failed') {
      const failedReason =
        job?.attempts.at(-1)?.message ??
        `The outcome of job ${jobId} is unknown, because it was removed while events were lost`;
      listener.emit(`failed:${jobId}`, { jobId, failedReason });
    }
  });
}
