// These tests need no cluster: a TestClient runs the handlers itself, and skips all waits.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { resultOf } from '@synod/client';
import { TestClient } from '@synod/client/testing';
import { createHandlers } from '../src/handlers.mjs';
import { sendInvoice, setSchedules } from '../src/jobs.mjs';
import { createShop } from '../src/server.mjs';

function clientWith(sendMail) {
  // The handlers are created before the client that they use.
  const bulk = { count: (filter) => client.bulk.count(filter) };
  const client = new TestClient({ handlers: createHandlers({ client: { bulk }, sendMail }) });
  return client;
}

/** A mail service that answers with these statuses, one after another. */
function answering(...statuses) {
  return async () => new Response(null, { status: statuses.shift() });
}

/** Starts the web server, and returns a function that calls it for order 7. */
async function startShop(t, client) {
  const server = createShop(client).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${server.address().port}/orders/7/invoice`;
  return async (method) => (await fetch(url, { method })).json();
}

test('an invoice is sent although the mail service was down and then busy', async (t) => {
  const client = clientWith(answering(503, 429, 200));
  const sent = new Promise((resolve) => client.on('succeeded', resolve));
  const call = await startShop(t, client);
  await call('POST');
  await sent;
  assert.deepEqual(await call('GET'), { state: 'succeeded', attempts: ['failed', 'snoozed', 'succeeded'] });
});

test('a second request adds no job, and the order id cancels the first', async (t) => {
  const client = clientWith(async (mail, signal) => {
    await once(signal, 'abort');
    throw signal.reason;
  });
  const call = await startShop(t, client);
  assert.deepEqual([await call('POST'), await call('POST')], [{ duplicate: false }, { duplicate: true }]);
  assert.deepEqual(await call('DELETE'), { cancelled: true });
  assert.deepEqual(await call('GET'), { state: 'cancelled', attempts: ['cancelled'] });
});

test('a refused invoice is not retried, and the daily report counts it', async () => {
  const client = clientWith(answering(400, 200));
  await assert.rejects(client.run(sendInvoice.job({ orderId: '7' })), /refused the invoice/);
  await setSchedules(client);
  const { jobId } = await client.schedules.trigger('failed-invoices');
  assert.equal(resultOf(await client.wait(jobId)), 1);
});
