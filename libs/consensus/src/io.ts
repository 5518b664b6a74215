import type { AcceptedEntry, Ballot, MemberSet, SlotEntry, Entry, NodeId, Slot } from './types.js';
import type { Message } from './messages.js';

/**
 * A record that the host process must write to disk, in order. All records of one `persist` effect must be written
 * atomically.
 */
export type LogWrite =
  | { readonly kind: 'promised'; readonly ballot: Ballot }
  | { readonly kind: 'accepted'; readonly accepted: AcceptedEntry }
  /**
   * Removes all slots up to `throughSlot` from the log. Their entries are never read again, and may be deleted now or
   * gradually. Later slots stay. After a snapshot install, `throughSlot` may be above every stored slot.
   */
  | { readonly kind: 'trimmed'; readonly throughSlot: Slot }
  /**
   * Records the id of a peer's data directory (`storageId`) when the peer is first seen. That id must never change for
   * a given node (invariant I10).
   */
  | { readonly kind: 'peer'; readonly nodeId: NodeId; readonly storageId: string }
  /**
   * Records how many log flushes each peer has reported, replacing the previous counts. They are used to detect a peer
   * that restarts from an older copy of its disk.
   */
  | { readonly kind: 'heardFlushes'; readonly byStorageId: ReadonlyMap<string, number> }
  /**
   * Records that every log slot up to and including `slot` is chosen. Usually this record is only a hint that saves
   * work after a restart, so the host may delay it until the next flush. If `isAwaited` is true, the replica is waiting
   * for the record, and the host must flush it without waiting for other writes.
   */
  | { readonly kind: 'chosenThrough'; readonly slot: Slot; readonly isAwaited?: true | undefined };

/** What a replica finds on its disk when it starts. */
export interface DurableState {
  readonly promised: Ballot;
  /**
   * Every slot up to this one is known to be chosen. The host process must apply these slots before it starts the
   * replica. To do so, it loads the checkpoint (which is at slot `imageSlot`) and replays the log from there. So this
   * value is at least `imageSlot`. If the checkpoint was lost, the log's first entries may be needed but already
   * deleted. This value is then below `trimmedThroughSlot`, and the replica must fetch a snapshot.
   */
  readonly chosenThroughSlot: Slot;
  /** The slot of the durable checkpoint; 0 if there is none. */
  readonly imageSlot?: Slot | undefined;
  /**
   * The highest slot that the log itself records as chosen. It is used to detect a crash between installing a snapshot
   * and trimming the log.
   *
   * If it is below the checkpoint's slot (`imageSlot`), such a crash may have happened. The log's entries between the
   * two slots may then differ from the chosen ones. So the replica trims them before it serves any peer. If this field
   * is undefined, the replica assumes such a crash unless `chosenThroughSlot` is above `imageSlot`.
   */
  readonly logChosenThroughSlot?: Slot | undefined;
  /** The log entries that this node has accepted in slots above `chosenThroughSlot`, sorted by slot. */
  readonly accepted: readonly AcceptedEntry[];
  /**
   * The slots above `chosenThroughSlot` whose record is damaged. This node can't tell what it accepted there, so it
   * doesn't count towards a Paxos phase 1 quorum for these slots (pitfall P14).
   */
  readonly unknownSlots?: readonly Slot[] | undefined;
  /**
   * The chosen slots whose record in this node's log is damaged. They all lie above `trimmedThroughSlot` and at or
   * below `chosenThroughSlot`. This replica has already applied them, but can't send them to peers until it has fetched
   * them again.
   */
  readonly damagedSlots?: readonly Slot[] | undefined;
  /** Slots up to this one were chosen and are no longer in the log; 0 if nothing was trimmed. */
  readonly trimmedThroughSlot?: Slot | undefined;
  /** The id of each peer's data directory, as recorded by the log writes of kind `peer`. */
  readonly peers?: ReadonlyMap<NodeId, string> | undefined;
  /**
   * How many times the log has been flushed since it was created. If a peer remembers a higher count, this node was
   * started from an older copy of its disk. Undefined disables that check.
   */
  readonly flushes?: number | undefined;
  /**
   * How many times each peer has flushed its log, as last reported by that peer. The key is the id of the peer's data
   * directory. The values come from the latest log write of kind `heardFlushes`.
   */
  readonly heardFlushes?: ReadonlyMap<string, number> | undefined;
}

export interface Proposal {
  /** An id that the caller picks for this proposal. It must be unique within this process. */
  readonly proposalId: number;
  readonly command: Uint8Array;
}

/**
 * The health of the process that hosts this replica. An unhealthy node (`happy` is false) gives up leadership and
 * doesn't run for election, provided that one of its peers is doing better.
 */
export interface HostHealth {
  readonly happy: boolean;
  /**
   * Why the host process is unhealthy: `disk` if the disk is slow, `diskFull` if the disk is full, or `eventLoop` if
   * the event loop stalled. Empty if the process is healthy.
   */
  readonly reason: string;
  /**
   * False if the disk has no room for another write. Defaults to true. A failed write would kill the process. So while
   * this is false, the node ignores every Paxos prepare or accept message that it would have to write to disk.
   */
  readonly mayWrite?: boolean | undefined;
  /** True if the host is unhealthy only because of a long stall or flush. */
  readonly isSlow?: boolean | undefined;
  /** The host's lag: how long stalls and flushes have typically held it up in the last seconds. Defaults to 0. */
  readonly lagMs?: number | undefined;
}

/**
 * A node's statement of the highest Paxos ballot that it had promised at some moment. If that ballot is not above the
 * leader's own, the leader counts the statement as one vote towards the quorum that must confirm a read.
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
      /** How many times the log has been flushed since it was created. */
      readonly flushes?: number | undefined;
    }
  | { readonly type: 'message'; readonly message: Message }
  /**
   * Reports that the connection to a peer broke. The replica starts its next round of leader election at once, because
   * that peer may have been the leader.
   */
  | { readonly type: 'peerDisconnected'; readonly peer: NodeId }
  | { readonly type: 'propose'; readonly proposals: readonly Proposal[] }
  /**
   * Requests a linearizable read, using the read-index method. The answer is `readReady` or `readsRefused`. The leader
   * answers only after a quorum has confirmed that it still leads. A follower that forwards a read can send its own
   * confirmation along, as `promise`. That is the ballot that the follower had promised at some moment after the read
   * reached the follower.
   */
  | { readonly type: 'read'; readonly readId: number; readonly promise?: HeldPromise | undefined }
  | { readonly type: 'storageDone'; readonly token: number; readonly ok: boolean }
  /**
   * Delivers the log entries that the replica requested with `loadEntries`. If any stored entry was damaged,
   * `damagedSlot` is the first such slot. The replica then fetches that entry again from a peer.
   */
  | {
      readonly type: 'entriesLoaded';
      readonly token: number;
      readonly entries: readonly SlotEntry[];
      readonly damagedSlot?: Slot | undefined;
    }
  /**
   * Reports that a checkpoint at `slot` is on disk. `slot` must already be applied, and never decreases between
   * reports.
   */
  | { readonly type: 'checkpointFlushed'; readonly slot: Slot }
  /**
   * Asks the replica to delete its log entries up to and including `throughSlot`. Entries that are newer than the
   * checkpoint on disk are kept (invariant I7).
   */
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
   * Asks the leader to change the group's members to `set`. The version of `set` must be one above the current version.
   * The change is done when a log entry with exactly this set is applied. If the leader won't propose the change, the
   * answer is `membersRefused`. If the node loses leadership before the change is done, there may be no answer.
   */
  | { readonly type: 'changeMembers'; readonly set: MemberSet }
  /**
   * Asks the leader to transfer leadership to the node `to`. If `to` is undefined, the most up-to-date follower is
   * chosen. The answer is `transferEnded`.
   */
  | { readonly type: 'transferLeadership'; readonly transferId: number; readonly to: NodeId | undefined };

export type Role = 'follower' | 'candidate' | 'leader';

export type RefusalReason =
  /** Nothing was proposed, because this node is not the leader. If the refusal names a `leader`, try that node. */
  | 'notLeader'
  /**
   * This node lost leadership, so the command may or may not be applied. Retry with the same client session and
   * sequence number, so that it is applied only once.
   */
  | 'leadershipLost'
  /** The queue of proposals is full; nothing was proposed. Try again after a delay. */
  | 'overloaded'
  /** Nothing was proposed, because this node is transferring its leadership to another node. Try again shortly. */
  | 'transferring';

export type TransferOutcome =
  /** The transfer succeeded: another node is now the leader. */
  | 'transferred'
  /**
   * The chosen successor didn't become leader in time. If this node is still the leader, it accepts proposals again.
   */
  | 'timedOut'
  | 'notLeader'
  /** The proposed new leader is not a voter, is this node itself, or doesn't report good health. */
  | 'unfitTarget'
  /** Another leadership transfer is already in progress. */
  | 'busy';

export type MembersRefusal =
  | 'notLeader'
  /** Another membership change or a leadership transfer is in progress. */
  | 'busy'
  /**
   * The requested member set has the wrong version. Its version must be exactly one above the current set's version.
   */
  | 'outdated';

export type Effect =
  | { readonly type: 'persist'; readonly token: number; readonly writes: readonly LogWrite[] }
  | { readonly type: 'send'; readonly message: Message }
  /**
   * Tells the host process to apply a chosen entry to the state machine. Slots are applied once, in order and without
   * gaps. An entry is applied only after this replica has flushed it, so a checkpoint is never ahead of the log.
   *
   * `ballot` is the ballot at which this replica stores the entry. It can differ between replicas, so the state machine
   * must not use it. `proposalIds` has one id per command, and is set only if this replica proposed the entry during
   * its current leadership.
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
  /**
   * Tells the host process that the reads in `readIds` may now be answered from the state machine, and will be
   * linearizable.
   */
  | { readonly type: 'readReady'; readonly readIds: readonly number[]; readonly appliedSlot: Slot }
  | {
      readonly type: 'readsRefused';
      readonly readIds: readonly number[];
      readonly leader: NodeId | undefined;
    }
  | {
      readonly type: 'roleChanged';
      readonly role: Role;
      /**
       * If this node is leader or candidate, this is its own ballot. Otherwise it is the ballot of the leader that this
       * node follows.
       */
      readonly ballot: Ballot;
      readonly leader: NodeId | undefined;
      /**
       * True once a new leader has applied every entry that it recovered from earlier leaders in Paxos phase 1. Until
       * then its state may be outdated, so it must not assign jobs or timestamp commands.
       */
      readonly serving: boolean;
    }
  /**
   * Asks the host process to download a snapshot newer than `aboveSlot` from `peer`. An interrupted download of the
   * same snapshot may be resumed. This is needed when no peer still has the next slot in its log, or when a new member
   * is far behind. Only one download runs at a time. The answer is `snapshotReceived` or `snapshotFailed`.
   */
  | { readonly type: 'fetchSnapshot'; readonly peer: NodeId; readonly aboveSlot: Slot }
  /**
   * Asks the host process to replace the state machine and the checkpoint with the received snapshot at `slot`. Until
   * the host answers with `snapshotInstalled`, the replica keeps voting but applies no entries. The next `apply` is for
   * `slot + 1`.
   */
  | { readonly type: 'installSnapshot'; readonly slot: Slot }
  /** Tells the host process to delete the downloaded snapshot at `slot`, because the replica no longer needs it. */
  | { readonly type: 'discardSnapshot'; readonly slot: Slot }
  | { readonly type: 'transferEnded'; readonly transferId: number; readonly outcome: TransferOutcome }
  | { readonly type: 'membersRefused'; readonly set: MemberSet; readonly reason: MembersRefusal }
  /**
   * Tells the host process that this node has learned of a newer set of members. The host must be able to send messages
   * to those members.
   */
  | { readonly type: 'membersReported'; readonly set: MemberSet }
  /**
   * Tells the host to kill the process at once, without sending another message. `code` says why:
   *
   * - `persistFailed`: a write failed, so the contents of the disk are unknown.
   * - `storageIdRefused`: a peer knows this node id with a different data directory. Either this node lost its data, or
   * another node uses its id. It must not restart under this id (invariant I10).
   * - `removed`: this node is no longer a member, and its data isn't needed.
   * - `oldCopy`: a peer remembers more log flushes than this disk has, so the disk is an outdated copy.
   */
  | {
      readonly type: 'fatal';
      readonly code: 'persistFailed' | 'storageIdRefused' | 'removed' | 'oldCopy';
      readonly reason: string;
    };
