import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { TestClient } from '@synod/client/testing';
import { booking, bookingHandler } from './booking.mjs';

class SoldOut extends Error {
  name = 'SoldOut';
}

/** Runs a booking to its end. Each of the `faults` hits the first request of its name, such as `book hotel`. */
async function runBooking({ faults = {}, isConfirmed = false }) {
  const requests = [];

  async function request(name, signal) {
    const fault = requests.includes(name) ? undefined : faults[name];
    requests.push(name);
    if (fault instanceof Error) throw fault;
    if (fault === 'cancel') await Promise.all([once(signal, 'abort'), client.cancel((await submitted).jobId)]);
  }

  const agency = {
    book: ({ part }, { signal }) => request(`book ${part}`, signal),
    release: ({ part }, { signal }) => request(`release ${part}`, signal),
  };
  const client = new TestClient({ handlers: [bookingHandler(agency)], interruptSteps: true });
  const submitted = client.submit(booking.job({ tripId: 7 }));
  const { jobId } = await submitted;
  if (isConfirmed) await client.signal(`${jobId}.confirm`);
  return { job: await client.wait(jobId), requests };
}

test('a request that fails once is repeated, and nothing is released', async () => {
  const { job, requests } = await runBooking({ faults: { 'book hotel': new Error('503') }, isConfirmed: true });
  assert.equal(job.state, 'succeeded');
  assert.deepEqual(requests, ['book flight', 'book hotel', 'book hotel', 'book car']);
});

test('a cancellation releases the booked parts, including the part that it interrupted', async () => {
  const { job, requests } = await runBooking({ faults: { 'book hotel': 'cancel' } });
  assert.deepEqual([job.state, job.cleanUp.state], ['cancelled', 'finished']);
  assert.deepEqual(requests, ['book flight', 'book hotel', 'release hotel', 'release flight']);
});

test('a trip that nobody confirms is released', async () => {
  const { job, requests } = await runBooking({ isConfirmed: false });
  assert.equal(job.state, 'failed');
  assert.deepEqual(requests.slice(3), ['release car', 'release hotel', 'release flight']);
});

test('a sold-out trip is released completely, even if it is cancelled meanwhile', async () => {
  const { job, requests } = await runBooking({ faults: { 'book hotel': new SoldOut(), 'release hotel': 'cancel' } });
  assert.deepEqual([job.state, job.cleanUp.state], ['cancelled', 'finished']);
  assert.deepEqual(requests, ['book flight', 'book hotel', 'release hotel', 'release hotel', 'release flight']);
});
