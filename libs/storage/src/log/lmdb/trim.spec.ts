import { join } from 'node:path';
import { LOG_TREE_NAMES } from './lmdb-log-open.js';
import type { LogTreeName } from './lmdb-log-open.js';
import { openEnvironment } from '../../lmdb-environment.js';
import { openLogStore } from '../open-log-store.js';
import type { LogStore } from '../log-store.js';
import { accept, identityOf, newDirectory, removeDirectories } from '../../storage.spec-support.js';

let directory: string;
let log: LogStore;

async function openLog(): Promise<LogStore> {
  log = await openLogStore({
    directory,
    identityIfNew: () => identityOf('c1'),
    prefersLmdb: true,
    onFatal: () => undefined,
  });
  return log;
}

/**
 * Counts the log entries and digests in the database file, including those that are trimmed but not yet deleted. The
 * store must be closed.
 */
async function countOnDisk(): Promise<{ entries: number; digests: number }> {
  const environment = openEnvironment<LogTreeName>({
    path: join(directory, 'log'),
    treeNames: LOG_TREE_NAMES,
    mapSizeBytes: 2 ** 26,
  });
  const { entries, digests } = environment.trees;
  const counts = { entries: [...entries.getKeys()].length, digests: [...digests.getKeys()].length };
  await environment.close();
  return counts;
}

async function fill(from: number, through: number): Promise<void> {
  for (let slot = from; slot <= through; slot++) void log.append([accept(slot, `text ${String(slot)}`)]);
  await log.append([{ kind: 'chosenThrough', slot: through }, accept(through, 'last')]);
}

beforeEach(async () => {
  directory = newDirectory();
  await openLog();
});

afterEach(async () => {
  await log.close();
  removeDirectories();
});

test('a commit deletes at most 2,000 entries; the rest of a large trim follows in commits of its own', async () => {
  await fill(1, 9_000);
  const { flushes } = log.stats();
  await log.append([{ kind: 'trimmed', throughSlot: 8_800 }]);
  expect(log.stats().flushes).toBe(flushes + 1);
  while (log.stats().queuedAppends > 0) await log.append([accept(9_001, 'again')]);
  expect(log.stats().flushes - flushes).toBeGreaterThan(4);
  await log.close();
  // Slots are deleted only in whole blocks of 128, so the trimmed slots 8,705 to 8,800 are still on disk.
  expect(await countOnDisk()).toEqual({ entries: 9_001 - 8_704, digests: 3 });
  await openLog();
  expect(log.recover(8_800)).toMatchObject({ unknownSlots: [], damagedSlots: [], lastSlot: 9_001 });
});

test('a jump of a trim far ahead costs no digests of blocks that nobody needs', async () => {
  await fill(1, 300);
  await log.append([{ kind: 'trimmed', throughSlot: 50_000_000 }]);
  await log.append([accept(50_000_001, 'next')]);
  await log.close();
  expect(await countOnDisk()).toEqual({ entries: 1, digests: 1 });
  await openLog();
  expect(log.recover(50_000_000)).toMatchObject({ unknownSlots: [], lastSlot: 50_000_001 });
});
