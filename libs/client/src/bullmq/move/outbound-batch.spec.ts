import type { JobSelection } from '../../index.js';
import { finishOutbound } from './outbound-batch.js';
import type { QueueMove } from './queue-move.js';

it('a batch of 500 jobs is cancelled with one request, and only a job that has changed is read', async () => {
  const copies = Array.from({ length: 500 }, (_, index) => ({
    id: String(index),
    fingerprint: '',
    original: { jobId: `j${index}`, revision: 1 },
  }));
  const revisionOf = (jobId: string) => (jobId === 'j7' ? 2 : 1);
  const cancel = jest.fn(({ jobIds = [], ifRevisions = [] }: JobSelection) =>
    Promise.resolve({ jobIds: jobIds.filter((jobId, index) => ifRevisions[index] === revisionOf(jobId)) }),
  );
  const get = jest.fn(() => Promise.resolve({ state: 'ready' }));
  const run = jest.fn(() => Promise.resolve());
  const move = { scope: { client: { bulk: { cancel }, get } }, redis: { run } } as unknown as QueueMove;

  expect(await finishOutbound(move, 'token', copies)).toBe(499);

  expect(cancel).toHaveBeenCalledTimes(1);
  expect(get).toHaveBeenCalledTimes(1);
  expect(run).toHaveBeenCalledWith('synodMoveSettle', expect.objectContaining({ jobs: [copies[7]] }));
});
