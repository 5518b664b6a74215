import assert from 'node:assert/strict';
import { test } from 'node:test';
import { resultOf } from '@synod/client';
import { TestClient } from '@synod/client/testing';
import { subscribe, subscriptionHandler } from './subscription.mjs';

class CardDeclined extends Error {
  name = 'CardDeclined';
}

test('a subscription is charged for 600 periods, and suspended after four declined charges', async () => {
  const keys = [];
  const suspensions = [];
  const billing = {
    charge({ period }, { key }) {
      keys.push(key);
      if (period > 600) throw new CardDeclined();
    },
    suspend: (suspension) => suspensions.push(suspension),
  };
  const client = new TestClient({ handlers: [subscriptionHandler(billing)], interruptSteps: true });
  const { jobId } = await subscribe(client, 7);

  assert.deepEqual(resultOf(await client.wait(jobId)), { paidPeriods: 600 });
  assert.deepEqual({ charges: keys.length, keys: new Set(keys).size }, { charges: 604, keys: 601 });
  assert.deepEqual(suspensions, [{ customer: 7, reason: 'CardDeclined' }]);
});

test('subscribing again in a later period finds the same job, and cancelling that job ends the charges', async () => {
  const periods = [];
  let reachThirdPeriod;
  const thirdPeriod = new Promise((resolve) => (reachThirdPeriod = resolve));
  const billing = {
    async charge({ period }) {
      periods.push(period);
      // A TestClient skips sleeps, so the test holds the job in this charge.
      if (period === 3) await new Promise((finishCharge) => reachThirdPeriod(finishCharge));
    },
  };
  const client = new TestClient({ handlers: [subscriptionHandler(billing)], interruptSteps: true });
  const { jobId } = await subscribe(client, 7);
  const finishCharge = await thirdPeriod;

  assert.equal((await subscribe(client, 7)).jobId, jobId);
  await client.cancel(jobId);
  finishCharge();
  assert.equal((await client.wait(jobId)).state, 'cancelled');
  assert.deepEqual(periods, [1, 2, 3]);
});
