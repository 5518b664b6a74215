import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestClient } from '@synod/client/testing';
import { accountEventsHandler, publish } from './account-events.mjs';

/** `beforeAppend` can delay a request to the ledger, or make it fail. */
function setUp(beforeAppend) {
  const batches = { savings: [], current: [] };
  const ledger = {
    async append({ account, events }) {
      await beforeAppend?.(account);
      batches[account].push(events.map(({ id }) => id));
    },
  };
  return { batches, client: new TestClient({ handlers: [accountEventsHandler(ledger)], interruptSteps: true }) };
}

test('events that arrive while the ledger is slow are appended in order, in batches of up to 100', async () => {
  let unblock;
  const blocked = new Promise((resolve) => (unblock = resolve));
  const { client, batches } = setUp(() => blocked);
  const ids = Array.from({ length: 250 }, (_, id) => id);
  const jobIds = new Set();
  for (const id of ids) {
    for (const account of ['savings', 'current']) jobIds.add((await publish(client, account, { id })).jobId);
  }
  unblock();
  for (const jobId of jobIds) await client.wait(jobId);

  assert.equal(jobIds.size, 2);
  assert.deepEqual([batches.savings.flat(), batches.current.flat()], [ids, ids]);
  assert.equal(Math.max(...batches.savings.map(({ length }) => length)), 100);
});

test('a later event does not overtake a batch that is retried', async () => {
  let isDown = true;
  const { client, batches } = setUp(async (account) => {
    if (!isDown) return;
    isDown = false;
    await publish(client, account, { id: 2 });
    throw new Error('503');
  });
  await client.wait((await publish(client, 'savings', { id: 1 })).jobId);
  assert.deepEqual(batches.savings, [[1], [2]]);
});

test('after an idle job has ended, a new event starts another job and a repeated event does not', async () => {
  const { client, batches } = setUp();
  const first = await publish(client, 'savings', { id: 1 });
  assert.equal((await client.wait(first.jobId)).state, 'succeeded');

  assert.equal((await publish(client, 'savings', { id: 1 })).replayed, true);
  const second = await publish(client, 'savings', { id: 2 });
  assert.equal(second.created, true);
  await client.wait(second.jobId);
  assert.deepEqual(batches.savings, [[1], [2]]);
});
