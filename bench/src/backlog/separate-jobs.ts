import { untilWithin } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';

const BATCH_JOBS = 1_000;
/** What little goes on without load is written a second later. */
const MAX_CHECKPOINT_LAG_SLOTS = 20;
const LIMIT_MS = 600_000;

/** What is applied is in every member's image: until then each writes the backlog down, behind what is measured. */
export async function imagesWritten(cluster: LocalCluster): Promise<void> {
  await untilWithin(
    'all images to be written',
    async () => {
      const { members } = await cluster.status();
      const behind = members.map(({ appliedSlot, imageSlot }) => appliedSlot - imageSlot);
      return Math.max(...behind) < MAX_CHECKPOINT_LAG_SLOTS ? true : undefined;
    },
    LIMIT_MS,
  );
}

/** Each has a command line and a label of its own. Nobody runs commands here: they wait. */
export async function submitSeparate(cluster: LocalCluster, count: number): Promise<void> {
  const submitter = cluster.client.submitter({ maxBatchJobs: BATCH_JOBS, maxInFlightBatches: 4 });
  const answers: Promise<unknown>[] = [];
  for (let sent = 0; sent < count; sent += BATCH_JOBS) {
    const jobs = Array.from({ length: Math.min(BATCH_JOBS, count - sent) }, (_, at) => ({
      exec: { command: '/usr/bin/process-order', args: ['--order', `order-${sent + at}`] },
      labels: { order: `order-${sent + at}` },
    }));
    answers.push(submitter.submitMany(jobs));
    if (answers.length >= 8) await answers.shift();
  }
  await Promise.all(answers);
  await submitter.close();
}
