import { encodeStateRecord } from '@synod/contracts';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointRecord, CheckpointStore } from '@synod/storage';

/**
 * Replaces the checkpoint with the whole state. Each record is encoded when it is written, because a large state would
 * not fit into memory twice. No log entry may be applied meanwhile.
 */
export async function replaceCheckpoint(
  checkpoint: Pick<CheckpointStore, 'replace'>,
  machine: JobsStateMachine,
): Promise<void> {
  // The new checkpoint includes the unsaved changes, so the next one must not write them again.
  machine.takeChanges();
  let records = 0;
  for (const _ of machine.records()) records += 1;
  await checkpoint.replace({ slot: machine.appliedSlot, stateHash: machine.stateHash(), records }, encoded(machine));
}

async function* encoded(machine: JobsStateMachine): AsyncGenerator<readonly CheckpointRecord[]> {
  for (const record of machine.records()) yield [encodeStateRecord(record)];
}
