import type { Environment } from './environment.js';
import type { Message, MessageBody } from './messages.js';
import type { Sender } from './outbox.js';
import { MAX_WITHHELD_MESSAGES } from './options.js';
import type { NodeId } from './types.js';

interface Introduction {
  readonly storageId: string;
  /** Identifies the disk write that stores the storage id, so that its flush can be awaited. */
  readonly token: number;
}

type Identity = 'known' | 'introduced' | 'conflict';

/**
 * Decides which messages this replica processes. All others are dropped and counted; to the protocol they are lost.
 *
 * A node id has only ever one storage id (I10). A node that lost its disk has forgotten its promises and accepts. If it
 * came back under its old id, two quorums could overlap only in that blank node. So the first storage id seen for each
 * node is persisted, and the node's votes are ignored until that write is flushed. Otherwise a crash could make this
 * replica forget which disk had voted, and later count a blank disk as the same node. Only polls and poll replies pass
 * in the meantime: elections don't affect safety (see `onReport`), and a first start needs them at once.
 */
export class Admission {
  private readonly known: Map<NodeId, string>;
  private readonly introduced = new Map<NodeId, Introduction>();

  constructor(
    private readonly env: Environment,
    private readonly sender: Sender,
    /** Called when a node that is not a member sends a poll. */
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
   * True if the node's storage id is durably known and, when `storageId` is given, equal to it. Only then do the node's
   * votes count.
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
    // A new member may reuse the node id of a removed member. If this replica's log hasn't reached that change yet, it
    // admits all of the new member's messages except votes.
    if (!VOTES.has(body.type) && membership.names(from, storageId)) return 'known';
    // The storage id of a member that joined later is recorded in the log.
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
   * Rejects a node that uses a known node id with a different storage id, which means a different disk. The reply is
   * sent only after the original storage id is flushed.
   */
  private reject(from: NodeId, storageId: string, body: MessageBody): void {
    if (body.type === 'rejected') return;
    this.env.counters.rejectedStrangers += 1;
    this.env.outbox.sendAfterFlush(from, { type: 'rejected', storageId });
  }
}

/** Messages admitted even from non-members: the member list, and the hand-over from a leader that was just removed. */
const ALLOWED_FROM_ANYONE: ReadonlySet<MessageBody['type']> = new Set(['members', 'handOver']);

/** Messages that count towards a quorum. */
const VOTES: ReadonlySet<MessageBody['type']> = new Set(['promised', 'accepted', 'confirmed']);

/** Leader and candidate messages must come from the node that owns their ballot. */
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

/** True for requests whose reply is withheld until a flush, and would therefore pile up behind a slow disk. */
function asksForFlush(body: MessageBody): boolean {
  return body.type === 'prepare' || body.type === 'accept' || body.type === 'fetch';
}
