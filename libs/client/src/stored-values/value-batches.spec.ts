import { randomBytes } from 'node:crypto';
import { invalidArgument, rpcError } from '@synod/rpc';
import type { SynodClient } from '../client.js';
import { FakeStore } from './fake-store.spec-support.js';

const TOO_LARGE = { field: 'specs', description: 'are too large: submit them in parts', reason: 'JOBS_TOO_LARGE' };

let store: FakeStore;
let client: SynodClient;

beforeEach(async () => {
  store = new FakeStore();
  store.onRequest = () => {
    if (store.requests.length === 1) throw invalidArgument([TOO_LARGE]);
  };
  client = await store.start();
});
afterEach(() => store.stop());

function submitMany(count: number, sizeBytes: number) {
  const payloads = Array.from({ length: count }, () => randomBytes(sizeBytes));
  return client.submitMany(payloads.map((payload) => ({ handler: { handler: 'work', payload } })));
}

it.each([
  { count: 600, sizeBytes: 100, batchSizes: [256, 256, 88], singles: 0 },
  { count: 257, sizeBytes: 100, batchSizes: [256], singles: 1 },
  { count: 10, sizeBytes: 128 * 1024, batchSizes: [4, 4], singles: 0 },
])(
  'a refused submission of $count payloads with $sizeBytes bytes uploads batches of $batchSizes, and is sent again whole',
  async ({ count, sizeBytes, batchSizes, singles }) => {
    await submitMany(count, sizeBytes);
    expect(store.batchSizes.sort((left, right) => right - left)).toEqual(batchSizes);
    expect(store.uploads).toBe(singles);
    expect(store.requests).toHaveLength(2);
    expect(store.requests[1]?.request).toHaveProperty('specs.length', count);
  },
);

it('a batch for which the store has no room fails the submission, which is not sent again', async () => {
  store.batchError = rpcError('FAILED_PRECONDITION', 'VALUE_BUDGET_EXCEEDED', 'The store is full.');
  await expect(submitMany(3, 100)).rejects.toMatchObject({ facts: { reason: 'VALUE_BUDGET_EXCEEDED' } });
  expect([store.uploads, store.requests.length]).toEqual([0, 1]);
});
