import { statSync } from 'node:fs';
import { join } from 'node:path';
import { MemoryHistoryStore, openHistoryStore } from '@synod/storage';
import type { HistoryStore, MissingBlocks } from '@synod/storage';
import { DATA_FILES } from '../storage/data-files.js';
import { droppedBlocks, joinMissing } from './history-losses.js';
import { History } from './history.js';
import type { HistoryModules } from './history.js';
import { UnwrittenFile } from './unwritten-file.js';

/**
 * Opens the history in a data directory whose checkpoint is at `checkpointSlot`. A history that can't be opened is
 * left as it is. The coordinator then runs without it, and asks the other members for finished jobs.
 */
export async function openHistory(
  directory: string,
  checkpointSlot: number,
  modules: HistoryModules,
): Promise<History> {
  const path = join(directory, 'history');
  const file = new UnwrittenFile(join(directory, 'history-unwritten.json'));
  const everything = droppedBlocks({ fromSlot: 0, throughSlot: checkpointSlot }, 0);
  // A history that was moved away or deleted is fetched again from the other members. It counts as at
  // least one job, so that a loss is reported if no member can supply it.
  if (checkpointSlot > 0 && isGone(directory))
    await file.write(joinMissing(await file.read(checkpointSlot), { ...everything, droppedJobs: 1 }));
  const unwritten = await file.read(checkpointSlot);
  let store: HistoryStore;
  try {
    store = openHistoryStore(join(path, 'blocks'));
  } catch (error) {
    const missing = joinMissing(unwritten, everything);
    const history = new History(unavailableStore(checkpointSlot, error), modules, { file, missing });
    history.component.failUntilRestart(error, `could not open ${path}`);
    // The next start must know that the checkpoint may have moved on without the history.
    await file.write(missing).catch((cause: unknown) => history.component.fail(cause));
    return history;
  }
  if (unwritten === undefined) return new History(store, modules, { file });
  const missing = stillMissing(unwritten, store, checkpointSlot);
  const history = new History(store, modules, { file, missing, throughSlot: unwritten.throughSlot });
  await history.written();
  return history;
}

/** Whether the history's file is missing or empty. If that can't be told, opening the history reports the cause. */
function isGone(directory: string): boolean {
  try {
    return statSync(join(directory, DATA_FILES.history)).size === 0;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** Leaves out the slots that the store already has, and those after the checkpoint, which are replayed from the log. */
function stillMissing(
  unwritten: MissingBlocks,
  { extent }: HistoryStore,
  checkpointSlot: number,
): MissingBlocks | undefined {
  const fromSlot = extent.throughSlot === 0 ? 0 : Math.max(unwritten.from.slot, extent.throughSlot + 1);
  const throughSlot = Math.min(unwritten.throughSlot, checkpointSlot);
  if (throughSlot < Math.max(fromSlot, unwritten.from.slot, 1)) return undefined;
  return { ...unwritten, from: { slot: fromSlot, part: 0 }, throughSlot };
}

/** Returns an empty store that fails every write with `error`. */
function unavailableStore(throughSlot: number, error: unknown): HistoryStore {
  const store = new MemoryHistoryStore(() => Promise.reject(new Error('the history is not open', { cause: error })));
  store.extent = { throughSlot, missing: undefined };
  return store;
}
