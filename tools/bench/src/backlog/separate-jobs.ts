import { randomFillSync } from 'node:crypto';
import type { JobSpec } from '@synod/client';
import { untilWithin } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';

export interface BacklogOptions {
  /** The number of distinct jobs in the backlog. */
  readonly backlogJobs: number;
}

export const PAYLOAD_HANDLER = 'remind';
const PAYLOAD_BYTES = 200;
const BATCH_JOBS = 1_000;
/**
 * A checkpoint counts as up to date if it is at most this many log slots behind. Even an idle cluster adds a few slots,
 * which are checkpointed a second later.
 */
const MAX_CHECKPOINT_LAG_SLOTS = 20;
const LIMIT_MS = 600_000;

/**
 * Waits until every member has checkpointed what it has applied, so that checkpoint writes don't disturb the
 * measurement.
 */
export async function checkpointsWritten(cluster: LocalCluster): Promise<void> {
  await untilWithin(
    'all checkpoints to be written',
    async () => {
      const { members } = await cluster.status();
      const behind = members.map(({ appliedSlot, imageSlot }) => appliedSlot - imageSlot);
      return Math.max(...behind) < MAX_CHECKPOINT_LAG_SLOTS ? true : undefined;
    },
    LIMIT_MS,
  );
}

/** A command with its own arguments and label. */
function commandJob(number: number): JobSpec {
  return {
    exec: { command: '/usr/bin/process-order', args: ['--order', `order-${number}`] },
    labels: { order: `order-${number}` },
  };
}

/** A handler job whose payload is its number followed by random bytes, which can't be compressed. */
export function payloadJob(number: number): JobSpec {
  const payload = randomFillSync(Buffer.allocUnsafe(PAYLOAD_BYTES));
  payload.writeUInt32BE(number);
  return { handler: { handler: PAYLOAD_HANDLER, payload } };
}

export function numberOfPayload(payload: Uint8Array): number {
  return Buffer.from(payload).readUInt32BE();
}

/** Submits jobs that all differ. They wait as long as the cluster has no worker for them. */
export async function submitSeparate(cluster: LocalCluster, count: number, jobOf = commandJob): Promise<void> {
  const submitter = cluster.client.submitter({ maxBatchJobs: BATCH_JOBS, maxInFlightBatches: 4 });
  const answers: Promise<unknown>[] = [];
  for (let sent = 0; sent < count; sent += BATCH_JOBS) {
    const jobs = Array.from({ length: Math.min(BATCH_JOBS, count - sent) }, (_, at) => jobOf(sent + at));
    answers.push(submitter.submitMany(jobs));
    if (answers.length >= 8) await answers.shift();
  }
  await Promise.all(answers);
  await submitter.close();
}
