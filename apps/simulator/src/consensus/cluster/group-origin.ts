import type { MemberSet, Slot } from '@synod/consensus';
import type { StoredCheckpoint } from './checkpoint-store.js';
import type { KeyValueMachine } from './key-value.js';

/** The initial state of a group: empty, or recovered or restored from another group. */
export interface GroupOrigin {
  readonly clusterId: string;
  /** The cluster ids of the earlier groups that this group's members know about. */
  readonly formerClusterIds: readonly string[];
  /** The slot number just before the group's first log entry. */
  readonly base: Slot;
  readonly members: MemberSet;
  /**
   * For a group that was recovered or restored from another: the checkpoint, at slot `base + 1`, that its only member
   * starts with. Undefined for a brand-new group.
   */
  readonly inherited: StoredCheckpoint | undefined;
  /** The origin of the group from which the state was taken. */
  readonly parent: GroupOrigin | undefined;
  /** The expected initial state, computed by a fault-free reference state machine. */
  readonly truth: KeyValueMachine | undefined;
}
