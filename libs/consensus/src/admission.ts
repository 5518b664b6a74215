import type { Environment } from './environment.js';
import type { Message, MessageBody } from './messages.js';
import type { Sender } from './outbox.js';
import { MAX_WITHHELD_MESSAGES } from './options.js';
import type { NodeId } from './types.js';

interface Introduction {
  readonly storageId: string;
  /**
   * The sequence number of the disk write that records the peer's storage id. The write is durable once the outbox's
   * `durableToken` has reached this number.
   */
  readonly token: number;
}

type Identity = 'known' | 'introduced' | 'conflict';

/**
 * Filters incoming consensus messages. A message that is not admitted is dropped and counted, as if the network had
 * lost it.
 *
 * Each node's disk has a unique storage id, and a node id must always keep the same storage id (invariant I10). The
 * reason is that a node with a blank disk has forgotten its Paxos promises and votes. If it came back under its old
 * node id, two quorums could overlap only in that node, and choose different values.
 *
 * So this replica writes the first storage id that it sees for each node to disk, and ignores the node's votes until
 * that write is flushed. Otherwise a crash could make this replica forget which disk had voted. Election polls and
 * their replies are admitted even before the flush. They don't affect safety, and a new cluster needs them at once.
 */
export class Admission {
  private readonly known: Map<NodeId, string>;
  private readonly introduced = new Map<NodeId, Introduction>();

  constructor(
    private readonly env: Environment,
    private readonly sender: Sender,
    /** Called when a node that is not a member sends a poll, the periodic message of the leader election. */
    private readonly onNonMemberPoll: (from: NodeId) => void,
    durablePeers: ReadonlyMap<NodeId, string> = new Map(),
  ) {
    this.known = new Map(durablePeers);
  }

  admits({ header, body }: Message): boolean {
    const { sender } = this;
    const { counters, membership, outbox } = this.env;
    if (header.formatVersion !== sender.formatVersion) counters.droppedWrongVersion += 1;
    else if (header.clusterId !== sender.clusterId) counters.droppedWrongCluster += 1;
    else if (header.groupId !== sender.groupId) counters.droppedWrongGroup += 1;
    else if (header.to !== sender.from || header.from === sender.from) counters.droppedWrongAddressee += 1;
    else if (ALLOWED_FROM_ANYONE.has(body.type) && ownsItsBallot(header.from, body)) return true;
    else if (!membership.knows(header.from) && !(body.type === 'poll' && membership.meet(header.from))) {
      counters.droppedNotMember += 1;
      if (body.type === 'poll') this.onNonMemberPoll(header.from);
    } else if (!this.passes(header.from, header.storageId, body)) return false;
    else if (!ownsItsBallot(header.from, body)) counters.droppedForeignBallot += 1;
    else if (outbox.withheldCount >= MAX_WITHHELD_MESSAGES && asksForFlush(body)) counters.droppedOverloaded += 1;
    else return true;
    return false;
  }

  /**
   * True if this replica has durably recorded which disk (storage id) the node uses. If `storageId` is given, it must
   * also match the recorded id. A node's votes count only while this is true.
   */
  isIdentified(nodeId: NodeId, storageId?: string): boolean {
    const joinedWith = this.env.membership.storageIdOf(nodeId);
    if (joinedWith !== undefined) return storageId === undefined || storageId === joinedWith;
    const introduction = this.introduced.get(nodeId);
    if (introduction !== undefined && introduction.token <= this.env.outbox.durableToken) {
      this.introduced.delete(nodeId);
      this.known.set(nodeId, introduction.storageId);
    }
    const known = this.known.get(nodeId);
    return known !== undefined && (storageId === undefined || storageId === known);
  }

  private passes(from: NodeId, storageId: string, body: MessageBody): boolean {
    const { counters } = this.env;
    const identity = this.identify(from, storageId, body);
    if (identity === 'known') return true;
    if (identity === 'conflict') {
      counters.droppedStorageIdConflict += 1;
      this.reject(from, storageId, body);
      return false;
    }
    if (body.type === 'poll' || body.type === 'pollReply') return true;
    counters.droppedUnidentified += 1;
    return false;
  }

  private identify(from: NodeId, storageId: string, body: MessageBody): Identity {
    const { membership } = this.env;
    // A new member may reuse a removed member's node id, with a different disk. This replica may be told about the new
    // member before the membership change reaches its own log. During that gap, admit the new member's messages, but
    // not its votes.
    if (!VOTES.has(body.type) && membership.names(from, storageId)) return 'known';
    // The storage id is the unique id of a node's disk. The member set lists that id for every member that joined
    // later, and may list it for the initial members too. If it is listed, compare the sender's id with it.
    const joinedWith = membership.storageIdOf(from);
    if (joinedWith !== undefined) return joinedWith === storageId ? 'known' : 'conflict';
    if (this.isIdentified(from)) return this.known.get(from) === storageId ? 'known' : 'conflict';
    const introduction = this.introduced.get(from);
    if (introduction !== undefined) return introduction.storageId === storageId ? 'introduced' : 'conflict';
    if (this.env.mayWrite) {
      const token = this.env.outbox.write({ kind: 'peer', nodeId: from, storageId });
      this.introduced.set(from, { storageId, token });
    }
    return 'introduced';
  }

  /**
   * Tells a node that it is rejected for using a known node id with a different disk (storage id). The rejection is
   * sent only after this replica has flushed its record of the original disk's id.
   */
  private reject(from: NodeId, storageId: string, body: MessageBody): void {
    if (body.type === 'rejected') return;
    this.env.counters.rejectedStrangers += 1;
    this.env.outbox.sendAfterFlush(from, { type: 'rejected', storageId });
  }
}

/**
 * The message types that are admitted even from a node that is not a member. `members` carries the list of members.
 * `handOver` passes on leadership, and may come from a leader that has just been removed.
 */
const ALLOWED_FROM_ANYONE: ReadonlySet<MessageBody['type']> = new Set(['members', 'handOver']);

/** The types of the consensus messages that count as a vote towards a quorum. */
const VOTES: ReadonlySet<MessageBody['type']> = new Set(['promised', 'accepted', 'confirmed']);

/**
 * Checks that a leader or candidate sends only its own Paxos ballot. Returns false if such a message carries another
 * node's ballot. Other message types always pass.
 */
function ownsItsBallot(from: NodeId, body: MessageBody): boolean {
  switch (body.type) {
    case 'prepare':
    case 'accept':
    case 'chosen':
    case 'confirm':
    case 'handOver':
      return body.ballot.nodeId === from;
    default:
      return true;
  }
}

/** True for requests that are answered only after a disk flush. On a slow disk, their replies pile up in memory. */
function asksForFlush(body: MessageBody): boolean {
  return body.type === 'prepare' || body.type === 'accept' || body.type === 'fetch';
}
