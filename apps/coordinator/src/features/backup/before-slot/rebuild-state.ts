import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock, Logger } from '@synod/base';
import { UsageError } from '@synod/config';
import { NOOP } from '@synod/consensus';
import type { Slot } from '@synod/consensus';
import { decodeCommands } from '@synod/contracts';
import { newMachine } from '../../../kernel/replica/replication.js';
import { restoreModules } from '../../../kernel/snapshots/catch-up.js';
import { loadCheckpoint } from '../../../kernel/state/load-state.js';
import { ReplicatedState } from '../../../kernel/state/replicated-state.js';
import type { Durable } from '../../../kernel/storage/data-directory.js';
import type { MergedLog } from './merged-log.js';

export interface RebuildModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly featureLevel: number;
}

/** The replay waits for the history's writes, and lets signals through, after this many entries. */
const ENTRIES_PER_PAUSE = 100;

/**
 * Rebuilds the state after the slot before `beforeSlot`, and completes the history up to there. It starts from the
 * checkpoint if that is older, and otherwise from the start of the log. Throws UsageError if the log no longer goes back
 * that far. Entries that are missing or damaged are skipped, and returned in `skippedSlots`.
 */
export async function rebuildStateBefore(
  beforeSlot: Slot,
  { log: ownLog, checkpoint, history }: Pick<Durable, 'log' | 'checkpoint' | 'history'>,
  log: MergedLog,
  { clock, logger, featureLevel }: RebuildModules,
): Promise<{ readonly state: ReplicatedState; readonly skippedSlots: readonly Slot[] }> {
  const state = new ReplicatedState(newMachine(featureLevel, ownLog.identity.base), decodeCommands);
  state.onApplied(({ slot, retired }) => {
    // The caller may go on to try omitted entries, whose jobs don't belong in the history.
    if (slot < beforeSlot) history.retired(slot, retired);
  });
  const checkpointSlot = checkpoint.state?.slot ?? 0;
  if (checkpointSlot < beforeSlot) {
    const machine = await loadCheckpoint(checkpoint, state.appliedSlot, {
      ...restoreModules(clock, featureLevel),
      logger,
    });
    if (machine !== undefined) state.replace(machine);
  }
  const skippedSlots: Slot[] = [];
  for (let slot = state.appliedSlot + 1; slot < beforeSlot; slot += 1) {
    const entry = log.entryAt(slot);
    if (entry === undefined && slot <= log.trimmedThroughSlot) throw noStateBefore(beforeSlot, checkpointSlot);
    if (entry === undefined) skippedSlots.push(slot);
    state.apply(slot, entry ?? NOOP);
    if (slot % ENTRIES_PER_PAUSE === 0) await Promise.all([history.written(), nextTurn()]);
  }
  await history.written();
  return { state, skippedSlots };
}

function noStateBefore(beforeSlot: Slot, checkpointSlot: Slot): UsageError {
  const cause =
    checkpointSlot >= beforeSlot
      ? `its checkpoint is of slot ${checkpointSlot}, and the log no longer goes back to the start. The earliest that it allows is --before-slot ${checkpointSlot + 1}`
      : 'the log no longer goes back to a usable checkpoint';
  const message = `this coordinator can't rebuild the state before slot ${beforeSlot}: ${cause}. Recover another coordinator, or restore a backup`;
  return new UsageError({ code: 'invalidValue', option: 'before-slot' }, message);
}
