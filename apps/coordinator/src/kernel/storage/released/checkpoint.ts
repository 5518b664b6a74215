import { decodeStateRecord, isReleasedCheckpointRecord } from '@synod/contracts';
import { ReleasedCheckpoint, StateCheck } from '@synod/jobs';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointRecord, CheckpointState, CheckpointStore } from '@synod/storage';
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
 * Loads a checkpoint that version 0.1 wrote, and writes it to `store` in the current format. The old checkpoint is kept
 * until the new one has been read back and is durable. Version 0.1 hashed its state with a different algorithm, so the
 * old state hash isn't verified. Only the storage checksums detect damage here.
 */
export async function migrateCheckpoint(
  released: Pick<CheckpointStore, 'records'>,
  store: Pick<CheckpointStore, 'replace'>,
  slot: number,
  modules: RestoreModules,
): Promise<JobsStateMachine> {
  const machine = await restoreState({ slot, stateHash: undefined }, converted(released.records()), {
    clock: modules.clock,
    begin: modules.begin,
    decode: (record) => record,
  });
  await replaceCheckpoint({ replace: (state, records) => store.replace(state, readBack(state, records)) }, machine);
  return machine;
}

/** Passes the records through, and throws `imageDamaged` unless they decode to a state with the expected hash. */
async function* readBack(
  { slot, stateHash }: CheckpointState,
  chunks: AsyncIterable<readonly CheckpointRecord[]>,
): AsyncGenerator<readonly CheckpointRecord[]> {
  const check = new StateCheck(slot);
  for await (const chunk of chunks) {
    for (const record of chunk) check.add(decodeStateRecord(record));
    yield chunk;
  }
  check.finish(stateHash);
}

async function* converted(chunks: AsyncIterable<readonly CheckpointRecord[]>) {
  const released = new ReleasedCheckpoint();
  for await (const chunk of chunks) yield chunk.flatMap((record) => released.add(decodeStateRecord(record)));
  yield released.finish();
}
