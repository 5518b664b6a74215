import { count, flag, optional, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

const groupMember = record({
  nodeId: text,
  address: text,
  /** Identifies the data directory with which the member joined. Empty for a founding member. */
  storageId: text,
  /**
   * True if the member votes. A member without a vote (a learner) receives and applies the log, but doesn't count
   * towards a quorum.
   */
  votes: flag,
  /**
   * The id of the member that this new member replaces. The old member is removed when the new member gets its vote.
   */
  replaces: optional(text),
});

/** The coordinators of the group, as stored in a membership entry of the log. */
export const groupMembers = record({
  /** The version of the membership: 0 when the cluster is created, plus 1 for each change. */
  version: count,
  members: list(groupMember),
  /** The key that signs invitations to join. Absent until the first invitation. */
  inviteKey: optional(text),
});
export type GroupMembers = ValueOf<typeof groupMembers>;
