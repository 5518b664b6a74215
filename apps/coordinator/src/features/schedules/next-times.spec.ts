import { nominalTimes, previewTimes } from '@synod/cron';
import { nextTimes } from './next-times.js';

const EVERY_SECOND = nominalTimes({ kind: 'every', everyMs: 1_000, offsetMs: 0 });

it.each([1, 10, 25, 1_000])('a preview of %i times has the same times as one computed at once', async (count) => {
  expect(await nextTimes(EVERY_SECOND, 0, count)).toEqual(previewTimes(EVERY_SECOND, 0, count));
});

it('a long preview lets other work run', async () => {
  const otherWork = jest.fn();
  setImmediate(otherWork);
  await nextTimes(EVERY_SECOND, 0, 1_000);
  expect(otherWork).toHaveBeenCalled();
});
