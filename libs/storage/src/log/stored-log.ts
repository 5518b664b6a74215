import type { AcceptedEntry, Ballot, NodeId, Slot } from '@synod/consensus';
import type { FileLoss } from '../file-presence.js';
import type { EncodedEntry } from './entry-record.js';
import { ZERO_BALLOT } from './log-store.js';
import type { LogIdentity, LogSegment } from './log-store.js';
import type { SlotState } from './recovery.js';

/** The version of the identity record, which both formats of the log share. */
export const LOG_FORMAT_VERSION = 1;

/**
 * Everything that a log holds besides its entries. A ballot or a map is never changed in place, so comparing references
 * shows whether it changed between two states.
 */
export interface LogState {
  readonly identity: LogIdentity;
  /** See `LogStore.flushesEver`. */
  readonly flushes: number;
  readonly incarnation: number;
  readonly promised: Ballot;
  readonly trimmedThroughSlot: Slot;
  /** The highest slot that was ever accepted or trimmed. */
  readonly lastSlot: Slot;
  readonly chosenThroughSlot: Slot;
  /** Each peer's storage id. */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** The flush count that each peer has reported, by its storage id. */
  readonly heardFlushes: ReadonlyMap<string, number>;
}

/** A log in one of the formats on disk. `DurableLogStore` adds what all formats share. */
export interface StoredLog {
  /** The state that the last commit wrote. */
  readonly state: LogState;
  /** True if another commit would delete more trimmed entries. */
  readonly hasGarbage: boolean;
  readonly bytesOnDisk: number;
  /** The files that trimming can delete, oldest first. */
  filledSegments?(): readonly LogSegment[];
  /**
   * Atomically replaces the state and adds the entries, which must lie in the new state's range of slots. Resolves when
   * both are durable. Only one commit may run at a time, and none after a failed one.
   */
  commit(state: LogState, entries: ReadonlyMap<Slot, EncodedEntry>): Promise<void>;
  /** Says what is known about an untrimmed slot, without reading its entry. */
  stateOf(slot: Slot): SlotState;
  /** Reads an untrimmed slot. Returns undefined if it is empty, and 'unknown' if its record is damaged. */
  read(slot: Slot): AcceptedEntry | 'unknown' | undefined;
  /** See `LogStore.findLostSegment`. */
  findLostSegment?(): Promise<FileLoss | undefined>;
  close(): Promise<void>;
}

export function newLogState(identity: LogIdentity): LogState {
  const { base = 0 } = identity;
  return {
    identity: { ...identity, formatVersion: LOG_FORMAT_VERSION },
    flushes: 1,
    incarnation: 0,
    promised: ZERO_BALLOT,
    trimmedThroughSlot: base,
    lastSlot: base,
    chosenThroughSlot: base,
    peers: new Map(),
    heardFlushes: new Map(),
  };
}
