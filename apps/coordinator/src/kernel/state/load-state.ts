import type { Logger } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { JobsStateMachine } from '@synod/jobs';
import type { CheckpointStore, LogStore, RecoveredLog } from '@synod/storage';
import { replay } from '../replica/replay.js';
import { restoreState } from './restore-state.js';
import type { ReplicatedState } from './replicated-state.js';
import type { RestoreModules } from './restore-state.js';

type LoadModules = RestoreModules & { readonly logger: Logger };

export interface RecoverModules {
  readonly restoring: RestoreModules;
  readonly log: Pick<LogStore, 'identity' | 'recover' | 'read'>;
  readonly checkpoint: CheckpointStore;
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
  const { log, state, logger, written } = modules;
  const { clock } = modules.restoring;
  const recovered = await loadState(modules);
  const { imageSlot, chosenThroughSlot, trimmedThroughSlot } = recovered;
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

/**
 * Loads the checkpoint into `state`, and returns the log as seen from there. If the log can't complete that state, the
 * checkpoints that earlier starts have set aside are tried too. Those are kept until a good checkpoint exists.
 */
async function loadState(modules: RecoverModules): Promise<RecoveredLog> {
  const { log, checkpoint, state, logger } = modules;
  const loading = { ...modules.restoring, logger };
  // Without a checkpoint, replay starts from an empty state, at slot `base`. This cluster's log begins after that slot.
  const base = log.identity.base ?? 0;
  let machine = modules.checkpointed ?? (await loadCheckpoint(checkpoint, base, loading));
  let recovered = log.recover(machine?.appliedSlot ?? base);
  if (recovered.chosenThroughSlot < knownSlot(recovered)) {
    const usefulFromSlot = Math.max(recovered.chosenThroughSlot + 1, recovered.trimmedThroughSlot);
    const retried = await loadSetAside(checkpoint, usefulFromSlot, loading);
    if (retried !== undefined) {
      machine = retried;
      recovered = log.recover(retried.appliedSlot);
    }
  }
  if (machine !== undefined) state.replace(machine);
  const isComplete = machine !== undefined && recovered.chosenThroughSlot >= knownSlot(recovered);
  await checkpoint.keepSetAsideUntil(isComplete ? recovered.imageSlot : Math.max(base + 1, knownSlot(recovered)));
  const setAside = checkpoint.setAsidePaths();
  if (setAside.length > 0)
    logger.warn({ setAside }, 'these checkpoints are set aside: each is kept until its owner has a good checkpoint');
  return recovered;
}

/** The highest slot that this member is known to have applied or chosen. */
function knownSlot({ logChosenThroughSlot = 0, trimmedThroughSlot }: RecoveredLog): Slot {
  return Math.max(logChosenThroughSlot, trimmedThroughSlot);
}

/** Returns the state in the checkpoint, or undefined if there is no usable one. A damaged checkpoint is set aside. */
export async function loadCheckpoint(
  checkpoint: CheckpointStore,
  base: Slot,
  modules: LoadModules,
): Promise<JobsStateMachine | undefined> {
  const { logger, clock } = modules;
  const { state, absence } = checkpoint;
  if (state === undefined) {
    if (absence !== 'new') {
      logger.warn(
        { absence },
        'there is no usable checkpoint of the state: it is rebuilt from the log, or from a snapshot',
      );
    }
    return undefined;
  }
  // Earlier versions wrote a checkpoint of the empty state when they were stopped before they had applied anything.
  if (state.slot <= base) return undefined;
  logger.info({ slot: state.slot, records: state.records }, 'loading the checkpoint of the state');
  const startedMs = clock.monotonicMs();
  try {
    const machine = await restoreState(state, checkpoint.records(), modules);
    const tookMs = Math.round(clock.monotonicMs() - startedMs);
    logger.info({ slot: state.slot, records: state.records, tookMs }, 'checkpoint of the state loaded');
    return machine;
  } catch (error) {
    if (!isDamage(error)) throw error;
    await checkpoint.discard('damaged');
    logger.error(
      { error, slot: state.slot, setAside: checkpoint.setAsidePaths() },
      'the checkpoint of the state is damaged and was set aside: the state is rebuilt from the log, or from a snapshot; look at the disk',
    );
    return undefined;
  }
}

/**
 * Tries the checkpoints of `fromSlot` or later that an earlier start refused, perhaps because of a bug that this version
 * no longer has. The first one that loads becomes the checkpoint again, and its state is returned.
 */
async function loadSetAside(
  checkpoint: CheckpointStore,
  fromSlot: Slot,
  modules: LoadModules,
): Promise<JobsStateMachine | undefined> {
  const { logger } = modules;
  for await (const candidate of checkpoint.readSetAside()) {
    const { path, state } = candidate;
    if (state.slot < fromSlot) continue;
    logger.info({ path, slot: state.slot }, 'loading a checkpoint that was set aside');
    try {
      const machine = await restoreState(state, candidate.records(), modules);
      await checkpoint.replace(state, candidate.records());
      return machine;
    } catch (error) {
      logger.error({ error, path }, 'the checkpoint that was set aside is refused again');
    }
  }
  return undefined;
}

/** Whether an error from the store, the codec or the state machine means that a checkpoint or snapshot is damaged. */
export function isDamage(error: unknown): boolean {
  const code = (error as { facts?: { code?: unknown } } | undefined)?.facts?.code;
  return code === 'imageDamaged' || code === 'snapshotDamaged' || code === 'damagedRecord';
}
