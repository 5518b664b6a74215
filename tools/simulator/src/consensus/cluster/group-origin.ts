import type { MemberSet, Slot } from '@synod/consensus';
import type { StoredCheckpoint } from './checkpoint-store.js';
import type { KeyValueMachine } from './key-value.js';

/** The initial state of a group: empty, or recovered or restored from another group. */
export interface GroupOrigin {
  readonly clusterId: string;
  /** The cluster ids that this group had before it was recovered or restored, as far as its members know them. */
  readonly formerClusterIds: readonly string[];
  /** The slot number just before the group's first log entry. */
  readonly base: Slot;
  readonly members: MemberSet;
  /**
   * The checkpoint with which the only member of a recovered or restored group starts. The checkpoint is at slot `base
   * + 1`. Undefined for a brand-new group.
   */
  readonly inherited: StoredCheckpoint | undefined;
  /** For a recovered or restored group: how the earlier group, whose state this group took over, was itself started. */
  readonly parent: GroupOrigin | undefined;
  /** The expected initial state, computed by a fault-free reference state machine. */
  readonly truth: KeyValueMachine | undefined;
}
