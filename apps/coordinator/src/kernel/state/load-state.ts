import type { Logger } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointStore, LogStore, RecoveredLog } from '@synod/storage';
import { replay } from '../replica/replay.js';
import { isReleasedCheckpoint, migrateCheckpoint } from '../storage/released/checkpoint.js';
import { restoreState } from './restore-state.js';
import type { ReplicatedState } from './replicated-state.js';
import type { RestoreModules } from './restore-state.js';

export interface LoadedState {
  /** The restored state; undefined if there is no usable checkpoint. */
  readonly machine: JobsStateMachine | undefined;
  /** The slot of the checkpoint; 0 if there is none. */
  readonly imageSlot: Slot;
}

/**
 * Loads the state from the checkpoint. A damaged checkpoint is discarded. The state is then rebuilt by replaying the
 * whole log or, if the log was trimmed, from another member's snapshot.
 */
export async function loadState(
  checkpoint: Pick<CheckpointStore, 'state' | 'absence' | 'records' | 'discard' | 'replace'>,
  modules: RestoreModules & { readonly logger: Logger },
): Promise<LoadedState> {
  const { logger, clock } = modules;
  const { state, absence } = checkpoint;
  if (state === undefined) {
    if (absence !== 'new') {
      logger.warn(
        { absence },
        'there is no usable checkpoint of the state: it is rebuilt from the log, or from a snapshot',
      );
    }
    return { machine: undefined, imageSlot: 0 };
  }
  logger.info({ slot: state.slot, records: state.records }, 'loading the checkpoint of the state');
  const startedMs = clock.monotonicMs();
  try {
    const isReleased = await isReleasedCheckpoint(checkpoint);
    const machine = isReleased
      ? await migrateCheckpoint(checkpoint, state.slot, modules)
      : await restoreState(state, checkpoint.records(), modules);
    const tookMs = Math.round(clock.monotonicMs() - startedMs);
    logger.info({ slot: state.slot, records: state.records, tookMs }, 'checkpoint of the state loaded');
    return { machine, imageSlot: state.slot };
  } catch (error) {
    if (!isDamage(error)) throw error;
    logger.error(
      { error, slot: state.slot },
      'the checkpoint of the state is damaged and dropped: it is rebuilt from the log, or from a snapshot; look at the disk',
    );
    await checkpoint.discard();
    return { machine: undefined, imageSlot: 0 };
  }
}

export interface RecoverModules {
  readonly restoring: RestoreModules;
  readonly log: Pick<LogStore, 'identity' | 'recover' | 'read'>;
  readonly checkpoint: Parameters<typeof loadState>[0];
  /**
   * The state machine with the checkpoint's content, if the caller already has it in memory. The checkpoint is then not
   * loaded from disk.
   */
  readonly checkpointed?: JobsStateMachine | undefined;
  readonly state: Pick<ReplicatedState, 'replace' | 'apply'>;
  readonly logger: Logger;
  /** Resolves when the history and checkpoint writes caused by the applied entries are on disk. */
  readonly written: () => Promise<void>;
}

/** Loads the checkpoint and replays the chosen entries after it. Pass the result to `Replication.start`. */
export async function recoverState(modules: RecoverModules): Promise<RecoveredLog> {
  const { log, checkpoint, checkpointed, state, logger, written } = modules;
  const { clock, begin, decode } = modules.restoring;
  const { machine, imageSlot: loadedSlot } =
    checkpointed === undefined
      ? await loadState(checkpoint, { clock, begin, decode, logger })
      : { machine: checkpointed, imageSlot: checkpointed.appliedSlot };
  if (machine !== undefined) state.replace(machine);
  // Without a checkpoint, replay starts from an empty state, at slot `base`. This cluster's log begins after that slot.
  const imageSlot = machine === undefined ? (log.identity.base ?? 0) : loadedSlot;
  const recovered = log.recover(imageSlot);
  const { chosenThroughSlot, trimmedThroughSlot } = recovered;
  if (imageSlot < trimmedThroughSlot) {
    logger.warn(
      { imageSlot, trimmedThroughSlot },
      'the log no longer goes back to the checkpoint of the state: a snapshot of another member is needed, and fetched',
    );
    return recovered;
  }
  const startedMs = clock.monotonicMs();
  await replay(log, imageSlot, chosenThroughSlot, (slot, entry) => state.apply(slot, entry), written);
  const tookMs = Math.round(clock.monotonicMs() - startedMs);
  logger.info({ imageSlot, chosenThroughSlot, tookMs }, 'log replayed');
  return recovered;
}

/** Whether an error from the store, the codec or the state machine means that a checkpoint or snapshot is damaged. */
export function isDamage(error: unknown): boolean {
  const code = (error as { facts?: { code?: unknown } } | undefined)?.facts?.code;
  return code === 'imageDamaged' || code === 'snapshotDamaged' || code === 'damagedRecord';
}
