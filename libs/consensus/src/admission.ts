import type { Environment } from './environment.js';
import type { Message, MessageBody } from './messages.js';
import type { Sender } from './outbox.js';
import { MAX_WITHHELD_MESSAGES } from './options.js';
import type { NodeId } from './types.js';

interface Introduction {
  readonly storageId: string;
  /** The persist that makes it durable. */
  readonly token: number;
}

type Identity = 'known' | 'introduced' | 'conflict';

/**
 * Decides which messages are for this replica at all; what isn't is dropped and counted, as a lost message is.
 *
 * One storage id per node id, ever (I10). A node that lost its disk has forgotten what it promised and accepted; if it were
 * heard again under its old id, a quorum could meet another one in nothing but a blank. So the storage id under which a node is
 * first heard is written down, and until that is flushed nothing is taken from it that counts: were it taken before, a crash
 * here would forget whom it was taken from, and a blank twin could be counted as the same node afterwards. Only polls and their
 * replies pass meanwhile, as elections are no part of safety (see `onReport`), and first starts need them at once.
 */
export class Admission {
  private readonly known: Map<NodeId, string>;
  private readonly introduced = new Map<NodeId, Introduction>();

  constructor(
    private readonly env: Environment,
    private readonly sender: Sender,
    /** Told of a node that asks, and is no member. */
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

  /** True when the storage id of this node is on the disk, and is this one if one is given: only then does anything of it count. */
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
    // It joined under a name that another one has in the set in force: it may tell what it knows, and has no vote there.
    if (!VOTES.has(body.type) && membership.names(from, storageId)) return 'known';
    // That of a member that joined stands in the log.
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

  /** Tells a stranger under a known node id, once it is for sure that the other one was first. */
  private reject(from: NodeId, storageId: string, body: MessageBody): void {
    if (body.type === 'rejected') return;
    this.env.counters.rejectedStrangers += 1;
    this.env.outbox.sendAfterFlush(from, { type: 'rejected', storageId });
  }
}

/** What counts though its sender may be no member, or none any more: who is one, and the last word of a leader that leaves. */
const ALLOWED_FROM_ANYONE: ReadonlySet<MessageBody['type']> = new Set(['members', 'handOver']);

/** What counts in a quorum. */
const VOTES: ReadonlySet<MessageBody['type']> = new Set(['promised', 'accepted', 'confirmed']);

/** Only the owner of a ballot speaks with it as a leader or candidate. */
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

/** Messages whose answer would join the withheld ones behind a disk that doesn't keep up. */
function asksForFlush(body: MessageBody): boolean {
  return body.type === 'prepare' || body.type === 'accept' || body.type === 'fetch';
}
