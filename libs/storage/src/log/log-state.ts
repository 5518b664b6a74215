import type { Ballot, NodeId, Slot } from '@synod/consensus';
import { ZERO_BALLOT } from './log-store.js';
import type { LogIdentity } from './log-store.js';

/** The version of the identity record. */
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
