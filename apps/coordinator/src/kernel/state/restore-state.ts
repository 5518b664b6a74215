import type { Clock } from '@synod/base';
import type { JobsRestore, JobsStateMachine, StateRecord } from '@synod/jobs';
import type { CheckpointRecord } from '@synod/storage';

export interface RestoreModules<Record = CheckpointRecord> {
  readonly clock: Clock;
  readonly begin: (slot: number) => JobsRestore;
  readonly decode: (record: Record) => StateRecord;
}

/** How long the event loop is held at once: heartbeats and polls of this node must go on meanwhile. */
const SLICE_MS = 4;

/**
 * A state machine from the records of an image or a snapshot, in slices. Rejects with `imageDamaged` when they are not those of the
 * state with that hash.
 */
export async function restoreState<Record>(
  of: { readonly slot: number; readonly stateHash: string | undefined },
  chunks: AsyncIterable<readonly Record[]>,
  modules: RestoreModules<Record>,
): Promise<JobsStateMachine> {
  const { clock, begin, decode } = modules;
  const restore = begin(of.slot);
  let sliceEndMs = clock.monotonicMs() + SLICE_MS;
  for await (const chunk of chunks) {
    for (const record of chunk) {
      restore.add([decode(record)]);
      if (clock.monotonicMs() < sliceEndMs) continue;
      await new Promise((resolve) => setImmediate(resolve));
      sliceEndMs = clock.monotonicMs() + SLICE_MS;
    }
  }
  return restore.finish(of.stateHash);
}
