import { count, flag, optional, text } from '../record-declarations/cells.js';
import { list, record } from '../record-declarations/records.js';
import type { ValueOf } from '../record-declarations/shape.js';

const groupMember = record({
  nodeId: text,
  address: text,
  /** The data directory with which it joined; empty for one that was there from the first start. */
  storageId: text,
  /** False: it gets and applies the log, and counts in no quorum. */
  votes: flag,
  /** Who leaves when it gets its vote. */
  replaces: optional(text),
});
export type GroupMember = ValueOf<typeof groupMember>;

/** The coordinators of the group, as a log entry of their own kind says them. */
export const groupMembers = record({
  /** 0 for those of the first start; each later set has the next number. */
  version: count,
  members: list(groupMember),
  /** What invitations to join are signed with; absent before the first. */
  inviteKey: optional(text),
});
export type GroupMembers = ValueOf<typeof groupMembers>;
