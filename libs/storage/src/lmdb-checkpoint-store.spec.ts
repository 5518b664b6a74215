import { batchAt, contentOf, OWNER, recordsOf } from './checkpoint.spec-support.js';
import { openCheckpointStore } from './lmdb-checkpoint-store.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

afterEach(removeDirectories);

test('a write yields to the event loop while the records that it replaces are slow to read', async () => {
  let nowMs = 0;
  const monotonicMs = () => (nowMs += 4);
  const store = await openCheckpointStore({ directory: newDirectory(), owner: OWNER, monotonicMs });
  await store.write(batchAt(1, recordsOf(300, 'older')));

  const timesOfTurns = new Set<number>();
  let watch = setImmediate(function noteTurn() {
    timesOfTurns.add(nowMs);
    watch = setImmediate(noteTurn);
  });
  await store.write(batchAt(2, recordsOf(300, 'newer')));
  clearImmediate(watch);

  expect(timesOfTurns.size).toBeGreaterThan(50);
  expect((await contentOf(store.records())).size).toBe(300);
  await store.close();
});
