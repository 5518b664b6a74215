import { decodeStateRecord, isReleasedCheckpointRecord } from '@synod/contracts';
import { ReleasedCheckpoint } from '@synod/jobs';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointRecord, CheckpointStore } from '@synod/storage';
import { replaceCheckpoint } from '../../state/replace-checkpoint.js';
import { restoreState } from '../../state/restore-state.js';
import type { RestoreModules } from '../../state/restore-state.js';

/**
 * Whether Synod 0.1 wrote this checkpoint. Only the first chunk of records is examined, because a checkpoint never
 * mixes formats.
 */
export async function isReleasedCheckpoint(checkpoint: Pick<CheckpointStore, 'records'>): Promise<boolean> {
  for await (const chunk of checkpoint.records()) return chunk.some(isReleasedCheckpointRecord);
  return false;
}

/**
 * Loads a checkpoint that version 0.1 wrote, and rewrites it in the current format. The old checkpoint is kept until
 * the new one is durable. Version 0.1 hashed its state with a different algorithm, so the old state hash isn't
 * verified. Only the storage checksums detect damage here.
 */
export async function migrateCheckpoint(
  checkpoint: Pick<CheckpointStore, 'records' | 'replace'>,
  slot: number,
  modules: RestoreModules,
): Promise<JobsStateMachine> {
  const machine = await restoreState({ slot, stateHash: undefined }, converted(checkpoint.records()), {
    clock: modules.clock,
    begin: modules.begin,
    decode: (record) => record,
  });
  await replaceCheckpoint(checkpoint, machine);
  return machine;
}

async function* converted(chunks: AsyncIterable<readonly CheckpointRecord[]>) {
  const released = new ReleasedCheckpoint();
  for await (const chunk of chunks) yield chunk.flatMap((record) => released.add(decodeStateRecord(record)));
  yield released.finish();
}
