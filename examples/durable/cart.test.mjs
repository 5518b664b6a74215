import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resultOf } from '@synod/client';
import { TestClient } from '@synod/client/testing';
import { cart, cartHandler } from './cart.mjs';

async function openCart() {
  const orders = [];
  const shop = { order: ({ items }) => orders.push(items) };
  const client = new TestClient({ handlers: [cartHandler(shop)], interruptSteps: true });
  const { jobId } = await client.submit(cart.job({ customer: 7 }));
  return { client, jobId, orders };
}

test('the checkout orders what was added and not removed', async () => {
  const { client, jobId, orders } = await openCart();
  for (const item of ['tea', 'milk', 'tea']) await client.send(jobId, 'add', item);
  await client.send(jobId, 'remove', 'milk');
  await client.send(jobId, 'checkout');
  await client.wait(jobId);
  assert.deepEqual(orders, [['tea', 'tea']]);
});

test('a message that is sent again with its idempotency key adds one item', async () => {
  const { client, jobId, orders } = await openCart();
  await client.send(jobId, 'add', 'tea', { idempotencyKey: 'click-1' });
  await client.send(jobId, 'add', 'tea', { idempotencyKey: 'click-1' });
  await client.send(jobId, 'checkout');
  await client.wait(jobId);
  assert.deepEqual(orders, [['tea']]);
});

test('a cart without a checkout is abandoned', async () => {
  const { client, jobId, orders } = await openCart();
  await client.send(jobId, 'add', 'tea');
  assert.deepEqual(resultOf(await client.wait(jobId)), { abandoned: ['tea'] });
  assert.deepEqual(orders, []);
});

test('a cart keeps its items when it restarts', async () => {
  const { client, jobId, orders } = await openCart();
  const items = Array.from({ length: 150 }, (_, index) => `item-${index}`);
  for (const item of items) await client.send(jobId, 'add', item);
  await client.send(jobId, 'checkout');
  assert.equal((await client.wait(jobId)).journal.restarts, 1);
  assert.deepEqual(orders, [items]);
});
