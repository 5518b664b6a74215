import { settled } from '../discovery.spec-support.js';
import { shareRuns } from './share-runs.js';

it('callers that arrive during a run share the next one; a failed run rejects only its own callers', async () => {
  const runs: { resolve: (value: number) => void; reject: (error: Error) => void }[] = [];
  const shared = shareRuns(() => new Promise<number>((resolve, reject) => runs.push({ resolve, reject })));
  const first = [shared(), shared()];
  await settled();
  const second = [shared(), shared(), shared()];
  await settled();
  expect(runs).toHaveLength(1);
  runs[0]?.reject(new Error('no'));
  expect((await Promise.allSettled(first)).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  await settled();
  expect(runs).toHaveLength(2);
  runs[1]?.resolve(2);
  expect(await Promise.all(second)).toEqual([2, 2, 2]);
  const third = shared();
  await settled();
  runs[2]?.resolve(3);
  expect(await third).toBe(3);
});
