// Copies a batch to Synod with one submission, whose idempotency key is made from the batch's token.
import { SynodClientError, type SubmitResult } from '../../index.js';
import { ignoring, retryOnConflict } from '../errors.js';
import { MAX_TTL_MS } from '../jobs/deduplication.js';
import { findJob, getRecord } from '../jobs/find.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';
import { BATCH_LABEL } from './inbound-job.js';
import { settle, type InboundJob, type Removal } from './journal.js';
import type { QueueMove } from './queue-move.js';

/** The handler of the placeholder job that `fenceOff` submits. No worker has this handler. */
const FENCE_HANDLER = 'bullmq-move-fence';
const FENCE_DELAY_MS = 86_400_000;

export interface InboundBatch {
  readonly token: string;
  readonly jobs: readonly InboundJob[];
}

function keyOptionsOf({ token }: InboundBatch) {
  return { idempotencyKey: `bullmq-move:${token}`, idempotencyKeyLifetimeMs: MAX_TTL_MS };
}

function ifKeyIsUsed(error: unknown): undefined {
  if (!(error instanceof SynodClientError && error.facts.reason === 'IDEMPOTENCY_KEY_REUSED')) throw error;
}

/** Submits the copies, or repeats the answer to their submission. Returns undefined if `fenceOff` came first. */
export function submitBatch({ client }: Scope, batch: InboundBatch): Promise<readonly SubmitResult[] | undefined> {
  const specs = batch.jobs.map(({ spec, payload }) => ({
    ...spec,
    handler: { ...spec.handler, payload: Buffer.from(payload) },
  }));
  return client.submitBatch(specs, keyOptionsOf(batch)).catch(ifKeyIsUsed);
}

/**
 * Uses up the batch's idempotency key with a job that never runs, so that no request that is still on its way can copy
 * the batch. Returns false if the cluster has already accepted the batch.
 */
async function fenceOff({ client, queue }: Scope, batch: InboundBatch): Promise<boolean> {
  const fence = {
    queue,
    handler: { handler: FENCE_HANDLER },
    delayMs: FENCE_DELAY_MS,
    limitKey: '',
    keep: { cancelled: { forMs: 0 } },
  };
  const [result] = (await client.submitBatch([fence], keyOptionsOf(batch)).catch(ifKeyIsUsed)) ?? [];
  if (result) await client.cancel(result.jobId).catch(ignoring('notFound'));
  return result !== undefined;
}

/** Removes the copied jobs from Redis, and returns their number. A job that Synod has dropped as a duplicate stays. */
export function removeCopied(move: QueueMove, batch: InboundBatch, results: readonly SubmitResult[]): Promise<number> {
  const copyIds = results.map(({ jobId, duplicate }) => (duplicate ? undefined : jobId));
  return settle(move.redis, batch.token, 'inbound', removalsOf(batch, copyIds));
}

/**
 * Ends a batch whose submission has no known answer, and returns how many jobs have moved. A batch that the cluster
 * hasn't accepted is dropped, because its jobs may have run or changed on Redis since they were read.
 */
export async function recoverInbound(move: QueueMove, batch: InboundBatch): Promise<number> {
  const { scope, redis } = move;
  const results = (await fenceOff(scope, batch)) ? undefined : await submitBatch(scope, batch);
  if (results) return removeCopied(move, batch, results);
  // The idempotency key may have expired since the cluster accepted the batch, so look for copies by their label too.
  const copyIds = await mapInParallel(batch.jobs, async ({ id }) => {
    const job = await findJob(scope, id);
    return job?.spec.labels?.[BATCH_LABEL] === batch.token ? job.jobId : undefined;
  });
  return settle(redis, batch.token, 'inbound', removalsOf(batch, copyIds));
}

function removalsOf({ jobs }: InboundBatch, copyIds: readonly (string | undefined)[]): Removal[] {
  return jobs.flatMap(({ id, fingerprint, keepsTtl }, index) => {
    const copyId = copyIds[index];
    return copyId === undefined ? [] : [{ id, fingerprint, keepsTtl, copyId }];
  });
}

/** Cancels the copies whose originals have changed. A copy stays if it has started, or if a producer has replaced it. */
export async function withdrawSurplus({ scope, redis }: QueueMove, token: string, copyIds: readonly string[]) {
  await mapInParallel(copyIds, (jobId) =>
    retryOnConflict(async () => {
      const copy = await getRecord(scope, jobId);
      if (copy?.spec.labels?.[BATCH_LABEL] !== token || !['waiting', 'ready'].includes(copy.state)) return;
      await scope.client.cancel(jobId, { ifRevision: copy.revision }).catch(ignoring('notFound'));
    }),
  );
  await settle(redis, token, 'surplus', []);
}
