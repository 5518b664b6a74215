import type { LocalCluster } from '@synod/e2e';
import { checkpointsWritten } from '../backlog/separate-jobs.js';
import { watchStalls } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { LIMIT_MS, untilTrue } from './waiting.js';

const ITEMS_PER_STEP = 10_000;
const PRIORITY = 5;

/** Changes the priority of a workflow whose items are all ready, and watches until each item has the new priority. */
export async function measurePriorityChange(cluster: LocalCluster, items: number): Promise<Figure[]> {
  const { client } = cluster;
  // Every item of a step that polls gets its job at once.
  const job = {
    exec: { command: 'false' },
    array: { size: ITEMS_PER_STEP },
    poll: { everyMs: 60_000, timeoutMs: 3_600_000 },
  };
  const steps = Array.from({ length: items / ITEMS_PER_STEP }, (_, at) => ({ name: `s${at}`, job }));
  const { jobId } = await client.submit({ workflow: { steps } });
  await untilTrue('all items to be ready', async () => (await client.queues.get('default')).ready >= items);
  await checkpointsWritten(cluster);

  const outerItems = steps.flatMap(({ name }) => [0, ITEMS_PER_STEP - 1].map((item) => `${jobId}.${name}.${item}`));
  return watchStalls(cluster, async () => {
    const startMs = performance.now();
    await client.change(jobId, { priority: PRIORITY, deadlineMs: LIMIT_MS });
    const answerMs = performance.now() - startMs;
    // A search of all items would compete with the change, so it starts only when the outer items have changed.
    for (const itemId of outerItems)
      await untilTrue(`${itemId} to change`, async () => (await client.get(itemId)).spec.priority === PRIORITY);
    let changedMs = 0;
    await untilTrue('all items to change', async () => {
      changedMs = performance.now() - startMs;
      const search = { filter: { childJobs: true }, priority: PRIORITY, dryRun: true };
      return (await client.bulk.change(search, { deadlineMs: LIMIT_MS })).jobIds.length === 0;
    });
    return [
      { metric: 'until the answer', value: answerMs / 1_000, unit: 's' },
      { metric: 'until all items have the priority', value: changedMs / 1_000, unit: 's' },
    ];
  });
}
