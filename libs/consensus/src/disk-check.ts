import type { Environment } from './environment.js';
import type { MemberReport, Message } from './messages.js';
import type { NodeId } from './types.js';

/**
 * The minimum time between two saves of the peers' flush counts to disk. These counts reveal a peer whose disk was
 * rolled back to an older copy. If all members restart, unsaved counts are lost, so a rollback to a copy newer than the
 * last save goes undetected.
 */
const WRITE_INTERVAL_MS = 10_000;
/** The most disks whose flush counts are kept. The least recently updated count is dropped first. */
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
  /** The highest flush count reported by each peer, by storage id. */
  private readonly heard: Map<string, number>;
  private readonly confirmedBy = new Set<NodeId>();
  private hasPassed: boolean;
  private flushes: number;
  private hasNews = false;
  private writtenMs = 0;

  /** `foundFlushes` is how many flushes the log had recorded at startup. Undefined disables the rollback check. */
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
   * The number of log flushes that this node reports to its peers, who use it to detect a rolled-back disk. Until this
   * node's disk is confirmed as current, it reports the number found at startup. Otherwise new flushes could raise the
   * number enough to hide a rollback.
   */
  get reportedFlushes(): number {
    return this.isPassed ? this.flushes : (this.foundFlushes ?? 0);
  }

  /** Records how many times this node's log has been flushed so far. */
  onTick(flushes: number | undefined): void {
    this.flushes = Math.max(this.flushes, flushes ?? 0);
  }

  /** The highest flush count received for the disk with this storage id. */
  heardOf(storageId: string): number {
    return this.heard.get(storageId) ?? 0;
  }

  /**
   * Records the number of log flushes that a peer reports, and checks whether this node's disk was rolled back. It was
   * rolled back if the peer remembers more flushes by this node than the disk showed at startup. In that case, returns
   * the number that the peer remembers.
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

  /** Saves the peers' flush counts to disk, but only when another write is pending, so that it costs no extra flush. */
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
