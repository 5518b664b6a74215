import { assert } from '@synod/base';
import type { AcceptedEntry, Ballot, NodeId, Slot } from '@synod/consensus';
import { MAX_ID_BYTES, MAX_PEERS } from './log-store.js';
import type { RecoveredLog } from './log-store.js';

export type SlotState = 'held' | 'hole' | 'unknown';

/** What {@link recoverLog} needs to read from a log store. */
export interface LogView {
  readonly promised: Ballot;
  /**
   * The highest slot that the log recorded as chosen. It doesn't guarantee that the entries up to this slot are
   * readable: some may have been damaged or lost since.
   */
  readonly chosenThroughHint: Slot;
  readonly lastSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  readonly peers: ReadonlyMap<NodeId, string>;
  stateOf(slot: Slot): SlotState;
  read(slot: Slot): AcceptedEntry | 'unknown' | undefined;
}

/**
 * Works out at startup which part of the log is usable, given a checkpoint of the state at `imageSlot`.
 *
 * The checkpoint already includes the effect of all slots up to `imageSlot`, so damaged or missing entries among them
 * lose no state. Entries can be missing if the process died after installing a snapshot but before trimming the log. A
 * log with such a gap is useless to a lagging peer, so everything up to the end of the gap is treated as trimmed
 * (invariant I7).
 */
export function recoverLog(view: LogView, imageSlot: Slot): Omit<RecoveredLog, 'flushes' | 'heardFlushes'> {
  const trimmedThroughSlot = trimBelowImage(view, imageSlot);
  const lastSlot = Math.max(view.lastSlot, trimmedThroughSlot);
  const chosenThroughSlot = imageSlot < trimmedThroughSlot ? imageSlot : replayable(view, imageSlot);
  const damagedSlots: Slot[] = [];
  for (let slot = trimmedThroughSlot + 1; slot <= chosenThroughSlot; slot++) {
    if (view.stateOf(slot) === 'unknown') damagedSlots.push(slot);
  }
  const accepted: AcceptedEntry[] = [];
  const unknownSlots: Slot[] = [];
  for (let slot = Math.max(chosenThroughSlot, trimmedThroughSlot) + 1; slot <= lastSlot; slot++) {
    const found = view.read(slot);
    if (found === 'unknown') unknownSlots.push(slot);
    else if (found !== undefined) accepted.push(found);
  }
  const { promised } = view;
  const peers = new Map(view.peers);
  const logChosenThroughSlot = Math.min(view.chosenThroughHint, lastSlot);
  const covered = { imageSlot, chosenThroughSlot, logChosenThroughSlot, trimmedThroughSlot, damagedSlots };
  return { promised, ...covered, lastSlot, accepted, unknownSlots, peers };
}

function trimBelowImage(view: LogView, imageSlot: Slot): Slot {
  if (imageSlot > view.lastSlot) return imageSlot;
  for (let slot = imageSlot; slot > view.trimmedThroughSlot; slot--) {
    if (view.stateOf(slot) === 'hole') return slot;
  }
  return view.trimmedThroughSlot;
}

/**
 * Returns the last chosen slot that can be replayed on top of the checkpoint. Replay stops before the first damaged or
 * empty slot.
 */
function replayable(view: LogView, imageSlot: Slot): Slot {
  const bound = Math.min(view.chosenThroughHint, view.lastSlot);
  let slot = imageSlot;
  while (slot < bound && view.stateOf(slot + 1) === 'held') slot += 1;
  return slot;
}

/**
 * Records a peer's storage id (the id of its disk) in `known`, and returns true if the peer is new. A known peer must
 * keep the same storage id (invariant I10).
 */
export function notePeer(known: Map<NodeId, string>, nodeId: NodeId, storageId: string): boolean {
  const before = known.get(nodeId);
  assert(before === undefined || before === storageId, 'I10 one storage id per node id', () => nodeId);
  if (before !== undefined) return false;
  for (const id of [nodeId, storageId]) {
    assert(id !== '' && Buffer.byteLength(id) <= MAX_ID_BYTES, 'an id of a peer has 1 to 255 bytes', () => id);
  }
  assert(known.size < MAX_PEERS, 'a log keeps the storage ids of at most 256 peers');
  known.set(nodeId, storageId);
  return true;
}
