import type { AcceptedEntry, Ballot, MemberSet, SlotEntry, Entry, NodeId, Slot } from './types.js';
import type { Message } from './messages.js';

/** A record that the host must make durable, in order. All writes of one `persist` effect are one atomic write. */
export type LogWrite =
  | { readonly kind: 'promised'; readonly ballot: Ballot }
  | { readonly kind: 'accepted'; readonly accepted: AcceptedEntry }
  /**
   * Removes all slots up to `throughSlot` from the log. Their entries are never read again, and may be deleted now or
   * gradually. Later slots stay. After a snapshot install, `throughSlot` may be above every stored slot.
   */
  | { readonly kind: 'trimmed'; readonly throughSlot: Slot }
  /** The first storage id seen for a peer. It never changes for a node id (I10). */
  | { readonly kind: 'peer'; readonly nodeId: NodeId; readonly storageId: string }
  /** The flush counts that peers have reported for their logs. Replaces the previous record. */
  | { readonly kind: 'heardFlushes'; readonly byStorageId: ReadonlyMap<string, number> }
  /**
   * The slot through which the log is known to be chosen. Usually a hint that saves work after a restart: it is written
   * with the next flush and nothing waits for it. With `isAwaited`, the core waits for it, so the host must flush it
   * even if it is the only write.
   */
  | { readonly kind: 'chosenThrough'; readonly slot: Slot; readonly isAwaited?: true | undefined };

/** What a replica finds on its disk when it starts. */
export interface DurableState {
  readonly promised: Ballot;
  /**
   * Every slot up to this one is known to be chosen, and the host has applied it before the first step, by loading the
   * checkpoint at `imageSlot` and replaying the log. The value is therefore at least `imageSlot`. It is below
   * `trimmedThroughSlot` only if the checkpoint was lost, and then the replica needs a snapshot first.
   */
  readonly chosenThroughSlot: Slot;
  /** The slot of the durable checkpoint; 0 if there is none. */
  readonly imageSlot?: Slot | undefined;
  /**
   * The log's last durable `chosenThrough` write. If it is below `imageSlot`, the process may have crashed between
   * installing a snapshot and trimming the log. The entries between the two slots were then accepted but perhaps never
   * chosen, even if no slot is missing, so the replica trims through the checkpoint before it serves any peer. If
   * undefined, the replica assumes such a crash unless `chosenThroughSlot` is above `imageSlot`.
   */
  readonly logChosenThroughSlot?: Slot | undefined;
  /** Accepted entries above `chosenThroughSlot`, by slot. */
  readonly accepted: readonly AcceptedEntry[];
  /** Slots above `chosenThroughSlot` whose record is damaged: this acceptor isn't counted for them in phase 1 (P14). */
  readonly unknownSlots?: readonly Slot[] | undefined;
  /**
   * Slots in (trimmedThroughSlot, chosenThroughSlot] whose record is damaged. This replica has already applied them,
   * but can't serve them to peers until it has fetched them again.
   */
  readonly damagedSlots?: readonly Slot[] | undefined;
  /** Slots up to this one were chosen and are no longer in the log; 0 if nothing was trimmed. */
  readonly trimmedThroughSlot?: Slot | undefined;
  /** The storage ids of peers, from the `peer` writes. */
  readonly peers?: ReadonlyMap<NodeId, string> | undefined;
  /** The log's lifetime flush count when it was opened. Undefined disables the check for an older copy of the disk. */
  readonly flushes?: number | undefined;
  /** The peers' flush counts, from the last `heardFlushes` write. */
  readonly heardFlushes?: ReadonlyMap<string, number> | undefined;
}

export interface Proposal {
  /** Chosen by the host, unique within this process. */
  readonly proposalId: number;
  readonly command: Uint8Array;
}

/**
 * The health of this process, as judged by the code that hosts the consensus core. If `happy` is false, the node
 * doesn't become a candidate and gives up leadership, unless all its peers are unhealthy too.
 */
export interface HostHealth {
  readonly happy: boolean;
  /**
   * Why the node is unhealthy: `disk`, `diskFull` or `eventLoop`. Empty if it is healthy. The consensus core has
   * further reasons of its own: `clock`, `diskFull` and `snapshot`.
   */
  readonly reason: string;
  /**
   * False if the disk has no room for another write. A failed write is fatal, so the acceptor then ignores every
   * prepare and accept that needs a write, as if it had crashed. Defaults to true.
   */
  readonly mayWrite?: boolean | undefined;
}

/**
 * The ballot that a node had promised at some moment. It proves that the node had promised no higher ballot by then.
 */
export interface HeldPromise {
  readonly nodeId: NodeId;
  readonly storageId: string;
  readonly ballot: Ballot;
}

export type Input =
  | {
      readonly type: 'timerTick';
      readonly nowMs: number;
      readonly wallMs: number;
      readonly health: HostHealth;
      /** The log's lifetime flush count. */
      readonly flushes?: number | undefined;
    }
  | { readonly type: 'message'; readonly message: Message }
  /** A connection to a peer broke: the next election round starts at once. */
  | { readonly type: 'peerDisconnected'; readonly peer: NodeId }
  | { readonly type: 'propose'; readonly proposals: readonly Proposal[] }
  /**
   * Requests a linearizable read, using the read-index method. Answered by `readReady` or `readsRefused`. If a peer
   * forwarded the read, `promise` is that peer's promised ballot, sampled after the read arrived there. It counts as
   * that peer's confirmation that this node still leads.
   */
  | { readonly type: 'read'; readonly readId: number; readonly promise?: HeldPromise | undefined }
  | { readonly type: 'storageDone'; readonly token: number; readonly ok: boolean }
  /**
   * Answers `loadEntries`. `damagedSlot` is the first slot with a damaged record, which the core then fetches again.
   */
  | {
      readonly type: 'entriesLoaded';
      readonly token: number;
      readonly entries: readonly SlotEntry[];
      readonly damagedSlot?: Slot | undefined;
    }
  /** The checkpoint is durable through `slot`, which is at most the applied slot and never decreases. */
  | { readonly type: 'checkpointFlushed'; readonly slot: Slot }
  /** Asks to trim the log through `throughSlot`. Slots above the checkpoint are kept (I7). */
  | { readonly type: 'trim'; readonly throughSlot: Slot }
  /** Answers `fetchSnapshot`: the complete snapshot at `slot` is downloaded and verified, but not yet installed. */
  | { readonly type: 'snapshotReceived'; readonly slot: Slot }
  /**
   * Answers `fetchSnapshot`: `peer` has no snapshot, or the transfer broke. The host may keep the partial download to
   * resume it.
   */
  | { readonly type: 'snapshotFailed'; readonly peer: NodeId }
  /**
   * Answers `installSnapshot`: the snapshot at `slot` has replaced the state machine and the durable checkpoint.
   * `members` is the member set in force at that slot, or undefined if it is still the initial set.
   */
  | { readonly type: 'snapshotInstalled'; readonly slot: Slot; readonly members?: MemberSet | undefined }
  /**
   * Asks the leader to propose a new member set, whose version must follow the current one. The change is done when an
   * entry with exactly this set is applied. `membersRefused` means that it wasn't proposed. If the node loses
   * leadership in between, there is no answer.
   */
  | { readonly type: 'changeMembers'; readonly set: MemberSet }
  /**
   * Asks the leader to hand over to `to`, or by default to the most up-to-date follower. Answered by `transferEnded`.
   */
  | { readonly type: 'transferLeadership'; readonly transferId: number; readonly to: NodeId | undefined };

export type Role = 'follower' | 'candidate' | 'leader';

export type RefusalReason =
  /** This node does not lead; nothing was proposed. Try `leader` when it is given. */
  | 'notLeader'
  /** This node lost leadership, so the outcome is unknown. Retry with the same client session and sequence. */
  | 'leadershipLost'
  /** The queue of proposals is full; nothing was proposed. Try again after a delay. */
  | 'overloaded'
  /** This leader is handing over to another node; nothing was proposed. Try again shortly. */
  | 'transferring';

export type TransferOutcome =
  /** Another node is now the leader. */
  | 'transferred'
  /** The target didn't take over in time. If this node is still the leader, it takes proposals again. */
  | 'timedOut'
  | 'notLeader'
  /** The target is not a voter, is this node, or is unhappy. */
  | 'unfitTarget'
  /** Another transfer is under way. */
  | 'busy';

export type MembersRefusal =
  | 'notLeader'
  /** Another membership change or a leadership transfer is in progress. */
  | 'busy'
  /** The set's version is not the next one after the current version. */
  | 'outdated';

export type Effect =
  | { readonly type: 'persist'; readonly token: number; readonly writes: readonly LogWrite[] }
  | { readonly type: 'send'; readonly message: Message }
  /**
   * Slots are applied once, in order, without gaps, and only after this replica has flushed the entry, so a checkpoint
   * is never ahead of the log. `ballot` is the ballot at which this replica stores the entry. It can differ between
   * replicas, so the state machine must not use it. `proposalIds` is set, in command order, if this replica proposed
   * the entry during its current leadership.
   */
  | {
      readonly type: 'apply';
      readonly slot: Slot;
      readonly ballot: Ballot;
      readonly entry: Entry;
      readonly proposalIds: readonly number[] | undefined;
    }
  /** Asks the host for chosen entries that are no longer in memory; answered by `entriesLoaded` with the same token. */
  | {
      readonly type: 'loadEntries';
      readonly token: number;
      readonly fromSlot: Slot;
      readonly throughSlot: Slot;
      readonly maxBytes: number;
    }
  | {
      readonly type: 'proposalsRefused';
      readonly proposalIds: readonly number[];
      readonly reason: RefusalReason;
      readonly leader: NodeId | undefined;
    }
  /** These reads may now be answered from the applied state. */
  | { readonly type: 'readReady'; readonly readIds: readonly number[]; readonly appliedSlot: Slot }
  | {
      readonly type: 'readsRefused';
      readonly readIds: readonly number[];
      readonly leader: NodeId | undefined;
    }
  | {
      readonly type: 'roleChanged';
      readonly role: Role;
      /** The ballot this node holds as leader or candidate, or that of the leader it follows. */
      readonly ballot: Ballot;
      readonly leader: NodeId | undefined;
      /**
       * True once the leader has applied every entry recovered in phase 1. Only then may it plan and timestamp
       * commands.
       */
      readonly serving: boolean;
    }
  /**
   * Asks the host to fetch a snapshot above `aboveSlot` from `peer`, resuming an earlier transfer of the same snapshot.
   * Emitted when no peer has the next slot in its log, or a new member is far behind. Only one fetch runs at a time;
   * answered by `snapshotReceived` or `snapshotFailed`.
   */
  | { readonly type: 'fetchSnapshot'; readonly peer: NodeId; readonly aboveSlot: Slot }
  /**
   * Asks the host to replace the state machine and the checkpoint with the received snapshot at `slot`. Nothing is
   * applied until `snapshotInstalled`, but promises and accepts continue. The next `apply` is for `slot + 1`.
   */
  | { readonly type: 'installSnapshot'; readonly slot: Slot }
  /** The received snapshot is no longer needed. */
  | { readonly type: 'discardSnapshot'; readonly slot: Slot }
  | { readonly type: 'transferEnded'; readonly transferId: number; readonly outcome: TransferOutcome }
  | { readonly type: 'membersRefused'; readonly set: MemberSet; readonly reason: MembersRefusal }
  /** This node has learned of a newer member set. The host must be able to reach these members. */
  | { readonly type: 'membersReported'; readonly set: MemberSet }
  /**
   * The replica must stop at once without sending another message: kill the process.
   *
   * - `persistFailed`: a write failed, so the contents of the disk are unknown.
   * - `storageIdRefused`: a peer knows this node id with another storage id, so this node's data was lost or its id is
   * taken. It must not restart under this id (I10).
   * - `removed`: this node is no longer a member, and its data isn't needed.
   * - `oldCopy`: this node's disk lacks flushes that a peer knows of.
   */
  | {
      readonly type: 'fatal';
      readonly code: 'persistFailed' | 'storageIdRefused' | 'removed' | 'oldCopy';
      readonly reason: string;
    };
