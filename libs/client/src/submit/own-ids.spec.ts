import { STEPPED_TIME } from '@synod/testkit';
import { checked } from '../convert/checks.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';

jest.useFakeTimers(STEPPED_TIME);

const scan = defineHandler('scan', { uniqueKey: 'library-7' });

/** Returns a client whose handler runs until its job is cancelled. */
function clientWithEndlessScans(): TestClient {
  const handler = scan.handler(async ({ signal }) => {
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    signal.throwIfAborted();
  });
  return new TestClient({ handlers: [handler] });
}

it('a test client drops a duplicate of a running job, and lists, counts and cancels by unique key', async () => {
  const client = clientWithEndlessScans();
  const filter = { uniqueKey: 'library-7' };
  const running = await client.submit(scan.job());
  expect(await client.submit(scan.job(undefined, { onDuplicate: 'drop' }))).toEqual({ ...running, duplicate: true });
  const successor = await client.submit(scan.job());
  const other = await client.submit({ exec: { command: 'true' }, uniqueKey: 'library-8' });

  expect((await client.list(filter).next()).value).toMatchObject({ jobId: successor.jobId });
  expect((await client.bulk.cancel({ filter })).jobIds).toEqual([successor.jobId, running.jobId]);
  expect(await client.wait(running.jobId)).toMatchObject({ state: 'cancelled' });
  expect(await client.bulk.count(filter)).toMatchObject({ total: 2 });
  expect(await client.get(other.jobId)).toMatchObject({ state: 'ready' });
});

it('a bulk action refuses an empty list of revisions for its ids', async () => {
  const selection = { jobIds: ['j0000000000000001'], ifRevisions: [] };
  await expect(new TestClient().bulk.cancel(selection)).rejects.toThrow('ifRevisions is empty');
});

it.each([undefined, null, ''])('a filter whose unique key is %j is refused', async (uniqueKey) => {
  const filter = { queue: 'default', uniqueKey: uniqueKey as string };
  const refusal = 'uniqueKey is empty or undefined';
  expect(() => checked('ListJobsRequest', filter)).toThrow(refusal);
  expect(() => checked('CancelJobsRequest', { filter })).toThrow(refusal);
  await expect(new TestClient().list(filter).next()).rejects.toThrow(refusal);
  await expect(new TestClient().bulk.cancel({ filter })).rejects.toThrow(refusal);
});
