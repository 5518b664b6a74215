import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '@synod/base';
import type { JobsRestore, JobsStateMachine, StateRecord } from '@synod/jobs';
import type { CheckpointRecord } from '@synod/storage';

export interface RestoreModules {
  readonly clock: Clock;
  readonly begin: (slot: number) => JobsRestore;
  readonly decode: (record: CheckpointRecord) => StateRecord;
}

/** Restoring yields to the event loop after this long, so that the node keeps exchanging heartbeats with its peers. */
const SLICE_MS = 4;

/**
 * Builds a state machine from the records of a checkpoint or a snapshot, yielding to the event loop every few
 * milliseconds. Rejects with `imageDamaged` if the result doesn't match the expected state hash.
 */
export async function restoreState(
  of: { readonly slot: number; readonly stateHash: string },
  chunks: AsyncIterable<readonly CheckpointRecord[]>,
  modules: RestoreModules,
): Promise<JobsStateMachine> {
  const { clock, begin, decode } = modules;
  const restore = begin(of.slot);
  let sliceEndMs = clock.monotonicMs() + SLICE_MS;
  const startNextSlice = async (): Promise<void> => {
    await nextTurn();
    sliceEndMs = clock.monotonicMs() + SLICE_MS;
  };
  for await (const chunk of chunks) {
    for (const record of chunk) {
      restore.add([decode(record)]);
      if (clock.monotonicMs() >= sliceEndMs) await startNextSlice();
    }
  }
  while (restore.step()) {
    if (clock.monotonicMs() >= sliceEndMs) await startNextSlice();
  }
  return restore.finish(of.stateHash);
}
