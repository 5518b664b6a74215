export { compareBallots, equalBallots, formatBallot, ZERO_BALLOT } from './ballot.js';
export type { ReplicaCounters } from './counters.js';
export { commandsOf, entrySizeBytes, equalEntries, NOOP } from './entry.js';
export type {
  DurableState,
  Effect,
  HeldPromise,
  HostHealth,
  Input,
  LogWrite,
  MembersRefusal,
  Proposal,
  RefusalReason,
  Role,
  TransferOutcome,
} from './io.js';
export type { MemberReport, Message, MessageBody, MessageHeader } from './messages.js';
export { equalMembers, MAX_MEMBERS, memberSet } from './membership.js';
export { DEFAULT_REPLICA_OPTIONS, MAX_TICK_INTERVAL_MS, MESSAGE_FORMAT_VERSION } from './options.js';
export type { ReplicaOptions } from './options.js';
export { createReplica } from './replica.js';
export type { Replica, ReplicaConfig } from './replica.js';
export { hasCaughtUp } from './status.js';
export type { PeerStatus, ReplicaStatus } from './status.js';
export { baseAt, succeed, survivingEntries } from './succession.js';
export type { FormerGroup, Succession } from './succession.js';
export type { AcceptedEntry, Ballot, Entry, Member, MemberSet, NodeId, Slot, SlotEntry } from './types.js';
