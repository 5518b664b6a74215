import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from '@synod/e2e';
import { DEFAULT_JOBS_OPTIONS } from '@synod/jobs';
import { Api } from '../holds/api.js';
import { BareWorker } from '../holds/bare-worker.js';
import { cancelJobsOfNewQueues, cancelNewJobs } from './mixed-work.js';
import { repeat } from './repeat.js';

const BATCH_SIZE = 100;
const BATCH_LIMIT_MS = 30_000;
/** Each cancellation is a remembered write. So many also fill the audit log, the cache of specs and the limit keys' counters. */
const CANCELLED_JOBS = DEFAULT_JOBS_OPTIONS.maxWrites;
/**
 * Each new queue gets a record of statistics, of which a coordinator keeps 50,000. The hash tables that hold them double
 * once more when 65,536 records have been added, even though the oldest are gone.
 */
const NEW_QUEUES = 70_000;

/** Fills the coordinators' stores that the soak's work would take hours to fill, and whose bounds no setting lowers. */
export async function fillStores(cluster: LocalCluster): Promise<void> {
  await inBatches(DEFAULT_JOBS_OPTIONS.maxOfflineWorkers, () => visitAsWorkers(cluster));
  await inBatches(NEW_QUEUES, () => cancelJobsOfNewQueues(cluster.client, BATCH_SIZE));
  await inBatches(CANCELLED_JOBS, () => cancelNewJobs(cluster.client, BATCH_SIZE));
}

/** Runs one batch after another, until the successful ones have `total` items together. */
async function inBatches(total: number, runBatch: () => Promise<void>): Promise<void> {
  let done = 0;
  const full = new AbortController();
  const runAndCount = async () => {
    await runBatch();
    done += BATCH_SIZE;
    if (done >= total) full.abort();
  };
  await repeat(0, runAndCount, full.signal);
}

/** Lets a batch of new workers come and go. */
async function visitAsWorkers(cluster: LocalCluster): Promise<void> {
  // Each worker cancels a stream, and an HTTP/2 server drops a connection on which thousands are cancelled.
  const api = new Api(cluster.addressOf(await cluster.leader()));
  const visit = async () => (await BareWorker.connect(api, `earlier-${randomUUID()}`)).stop();
  const timeout = pause(BATCH_LIMIT_MS, undefined, { ref: false }).then(() => {
    throw new Error('the workers of the warm-up got no answer');
  });
  await Promise.race([Promise.all(Array.from({ length: BATCH_SIZE }, visit)), timeout]).finally(() => api.stop());
}
