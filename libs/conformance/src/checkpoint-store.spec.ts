import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newMemoryCheckpointDisk, openCheckpointStore, openMemoryCheckpointStore } from '@synod/storage';
import type { CheckpointStore } from '@synod/storage';
import { checkpointStoreConformance } from './checkpoint-store-conformance.js';
import type { CheckpointStoreSubject } from './checkpoint-store-conformance.js';

async function subjectOf(open: () => Promise<CheckpointStore>, dispose: () => void): Promise<CheckpointStoreSubject> {
  let current = await open();
  return {
    store: current,
    openAgain: open,
    reopen: async () => {
      await current.close();
      return (current = await open());
    },
    dispose: async () => {
      await current.close();
      dispose();
    },
  };
}

checkpointStoreConformance('LMDB', () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-conformance-'));
  return subjectOf(
    () => openCheckpointStore({ directory, owner: 'cluster/1/storage', onFatal: () => undefined }),
    () => rmSync(directory, { recursive: true }),
  );
});

checkpointStoreConformance('memory', () => {
  const disk = newMemoryCheckpointDisk();
  // The opener is async so that a synchronous throw becomes a rejected promise.
  return subjectOf(
    async () => openMemoryCheckpointStore({ disk }),
    () => undefined,
  );
});
