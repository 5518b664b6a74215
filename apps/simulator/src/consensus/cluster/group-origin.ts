import type { MemberSet, Slot } from '@synod/consensus';
import type { StoredCheckpoint } from './checkpoint-store.js';
import type { KeyValueMachine } from './key-value.js';

/** With what a group begins: nothing, or the state of another one that was recovered or restored. */
export interface GroupOrigin {
  readonly clusterId: string;
  /** As its members know them. */
  readonly formerClusterIds: readonly string[];
  /** The group counts its slots from here. */
  readonly base: Slot;
  readonly members: MemberSet;
  /** What its one member has on the disk, as the slot after the base. */
  readonly inherited: StoredCheckpoint | undefined;
  /** The group whose state it is. */
  readonly parent: GroupOrigin | undefined;
  /** What a copy without any fault has done by then. */
  readonly truth: KeyValueMachine | undefined;
}
