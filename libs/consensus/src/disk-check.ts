import type { Environment } from './environment.js';
import type { MemberReport, Message } from './messages.js';
import type { NodeId } from './types.js';

/**
 * The minimum time between two saves of the peers' reported log flush counts. The saved counts are used to detect a
 * peer whose disk was replaced by an older copy. If all members restart, the counts received since the last save are
 * lost. A copy made during that last interval then goes undetected.
 */
const WRITE_INTERVAL_MS = 10_000;
/**
 * The most peer disks for which this node remembers the number of log flushes. Beyond that, the disk whose count has
 * not risen for the longest time is forgotten.
 */
const MAX_DISKS = 64;

/**
 * Detects that this node's disk was replaced by an older copy, for example by a virtual machine rollback. Such a copy
 * has forgotten Paxos promises that other nodes rely on.
 *
 * Each node tells its peers how many times it has flushed its log. After a start, the node asks its peers for the count
 * that they remember. A higher count than the one on its disk reveals a rollback. The node doesn't vote until a
 * majority, including itself, has found no rollback.
 */
export class DiskCheck {
  /** The highest number of log flushes that each peer has reported, keyed by the id of the peer's data directory. */
  private readonly heard: Map<string, number>;
  private readonly confirmedBy = new Set<NodeId>();
  private hasPassed: boolean;
  private flushes: number;
  private hasNews = false;
  private writtenMs = 0;

  /**
   * `foundFlushes` is the number of flushes that this node's log had recorded at startup. If it is undefined, the node
   * doesn't check whether its disk was replaced by an older copy.
   */
  constructor(
    private readonly env: Environment,
    private readonly foundFlushes: number | undefined,
    heard: ReadonlyMap<string, number> = new Map(),
  ) {
    this.heard = new Map(heard);
    this.hasPassed = foundFlushes === undefined;
    this.flushes = foundFlushes ?? 0;
  }

  /** True once a majority has confirmed that this node's disk is not an outdated copy. Only then may this node vote. */
  get isPassed(): boolean {
    if (this.hasPassed) return true;
    const { membership, nodeId } = this.env;
    const voters = membership.set.members.filter(({ votes }) => votes);
    const confirmed = voters.filter((voter) => voter.nodeId === nodeId || this.confirmedBy.has(voter.nodeId));
    this.hasPassed = confirmed.length > voters.length / 2;
    return this.hasPassed;
  }

  /**
   * The number of log flushes that this node reports to its peers. Peers remember it, to detect later that this node's
   * disk was replaced by an older copy. Until the peers have confirmed that the disk is current, this stays at the
   * number found at startup. Otherwise, flushes made since startup could raise the number enough to hide an older copy.
   */
  get reportedFlushes(): number {
    return this.isPassed ? this.flushes : (this.foundFlushes ?? 0);
  }

  /** Records how many times this node's log has been flushed so far. */
  onTick(flushes: number | undefined): void {
    this.flushes = Math.max(this.flushes, flushes ?? 0);
  }

  /**
   * Returns the highest number of log flushes that a peer has reported for its data directory, which `storageId`
   * identifies. Returns 0 if there was no report.
   */
  heardOf(storageId: string): number {
    return this.heard.get(storageId) ?? 0;
  }

  /**
   * Handles a peer's message. Records how many log flushes the peer has made, and checks how many flushes the peer
   * remembers this node making. If the peer remembers more than this node's disk showed at startup, the disk was
   * replaced by an older copy. In that case, returns the number that the peer remembers.
   */
  onMessage({ header, body }: Message): number | undefined {
    if (body.type === 'poll' && body.report !== undefined) this.note(header.storageId, body.report);
    if (body.type !== 'pollReply') return undefined;
    this.note(header.storageId, body);
    if (this.isPassed) return undefined;
    const { heardFlushes = 0 } = body;
    if (heardFlushes > (this.foundFlushes ?? 0)) return heardFlushes;
    this.confirmedBy.add(header.from);
    return undefined;
  }

  /**
   * Saves to disk how many log flushes each peer has reported. This happens only while another write is pending, so
   * that it costs no extra flush.
   */
  settle(): void {
    const { outbox, nowMs } = this.env;
    if (!this.hasNews || !outbox.hasWrites || nowMs - this.writtenMs < WRITE_INTERVAL_MS) return;
    this.hasNews = false;
    this.writtenMs = nowMs;
    outbox.write({ kind: 'heardFlushes', byStorageId: new Map(this.heard) });
  }

  private note(storageId: string, { flushes = 0 }: MemberReport): void {
    if (flushes <= this.heardOf(storageId)) return;
    this.heard.delete(storageId);
    this.heard.set(storageId, flushes);
    const [oldest] = this.heard.keys();
    if (this.heard.size > MAX_DISKS && oldest !== undefined) this.heard.delete(oldest);
    this.hasNews = true;
  }
}
