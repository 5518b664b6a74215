import { copyFileSync, existsSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { accept, newDirectory, removeDirectories } from '../../storage.spec-support.js';
import { openLog, segmentPath } from './segments.spec-support.js';

afterAll(removeDirectories);

function replaceWithCopy(path: string): void {
  copyFileSync(path, `${path}.copy`);
  renameSync(`${path}.copy`, path);
}

test.each([
  ['removed', 'removed or moved', (path: string) => rmSync(path)],
  ['renamed', 'removed or moved', (path: string) => renameSync(path, `${path}.1`)],
  ['replaced with a copy', 'replaced', replaceWithCopy],
  ['emptied', 'truncated', (path: string) => truncateSync(path)],
])('an open log names a segment that was %s', async (_what, how, change) => {
  const directory = newDirectory();
  const log = await openLog(directory);
  const path = segmentPath(directory, 1);
  change(path);
  expect(await log.findLostSegment?.()).toEqual({ path, how });
  await log.close();
});

test('an open log names a segment that was overwritten with an older copy, even after a further commit', async () => {
  const directory = newDirectory();
  const log = await openLog(directory);
  const path = segmentPath(directory, 1);
  copyFileSync(path, `${path}.older`);
  await log.append([accept(1, 'overwritten')]);
  expect(await log.findLostSegment?.()).toBeUndefined();

  copyFileSync(`${path}.older`, path);
  await log.append([accept(2, 'later')]);
  expect(await log.findLostSegment?.()).toEqual({ path, how: 'overwritten' });
  await log.close();
});

test('segments that the log itself adds and trims during a search are not lost', async () => {
  const directory = newDirectory();
  const log = await openLog(directory);
  let isWriting = true;
  const write = async (): Promise<void> => {
    for (let slot = 1; slot <= 30; slot++) {
      await log.append([accept(slot, 'x'.repeat(100_000)), { kind: 'trimmed', throughSlot: slot - 1 }]);
    }
    isWriting = false;
  };
  const search = async (): Promise<void> => {
    while (isWriting) expect(await log.findLostSegment?.()).toBeUndefined();
  };
  await Promise.all([write(), search()]);
  await log.close();
  expect(existsSync(segmentPath(directory, 1))).toBe(false);
});
