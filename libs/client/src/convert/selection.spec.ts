import type { JobSelection } from '../jobs/job-sets.js';
import { TestClient } from '../testing.js';

const labels = { customer: '42' };

const EMPTY_SELECTORS: [field: string, selection: object][] = [
  ['filter.queue', { filter: { labels, queue: undefined } }],
  ['filter.queue', { filter: { labels, queue: null } }],
  ['filter.queue', { filter: { queue: '' }, dryRun: true }],
  ['filter.schedule', { filter: { labels, schedule: undefined } }],
  ['filter.states', { filter: { labels, states: [] } }],
  ['filter.states', { filter: { states: undefined }, jobIds: ['j1'] }],
  ['filter.labels', { filter: { queue: 'mail', labels: undefined } }],
  ['filter.worker', { filter: { labels, worker: '' } }],
  ['filter.text', { filter: { labels, text: '' } }],
  ['filter.date', { filter: { labels, date: undefined } }],
  ['filter.untilMs', { filter: { labels, untilMs: undefined } }],
  ['jobIds', { jobIds: undefined, dryRun: true }],
  ['jobIds', { jobIds: undefined, filter: { labels: {}, childJobs: true } }],
  ['filter', { filter: undefined, dryRun: true }],
];

it.each(EMPTY_SELECTORS)('every bulk action refuses the empty %s in %o', async (field, selection) => {
  const { bulk } = new TestClient();
  for (const action of ['cancel', 'retry', 'change', 'delete'] as const) {
    await expect(bulk[action](selection)).rejects.toMatchObject({
      code: 'invalidArgument',
      facts: { violations: [{ field }] },
    });
  }
});

it.each<[JobSelection, number]>([
  [{ jobIds: undefined, filter: { queue: 'mail' } }, 1],
  [{ filter: { queue: 'mail', labels: {} } }, 1],
  [{ jobIds: [] }, 0],
  [{ dryRun: true }, 2],
])('the deliberate selection %o finds %d of two jobs', async (selection, count) => {
  const client = new TestClient();
  for (const queue of ['mail', 'reports']) await client.submit({ exec: { command: 'true' }, queue });
  expect((await client.bulk.cancel(selection)).jobIds).toHaveLength(count);
});
