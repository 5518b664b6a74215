import type { Environment } from './environment.js';
import type { MemberReport, Message } from './messages.js';
import type { NodeId } from './types.js';

/**
 * The minimum time between two writes of the peers' flush counts to disk. If all members restart, newer counts are
 * lost, so a rolled-back disk is detected only if it is older than the last such write.
 */
const WRITE_INTERVAL_MS = 10_000;
/** The most disks whose flush counts are kept. The least recently updated count is dropped first. */
const MAX_DISKS = 64;

/**
 * Detects that this node's disk was replaced by an older copy, for example by a virtual machine rollback. Such a copy
 * has forgotten promises that others relied on. Nodes therefore report to each other how many times they have flushed
 * their logs. After a start, a node neither promises nor accepts until a quorum, including itself, knows of no higher
 * flush count than the one on its disk.
 */
export class DiskCheck {
  /** The highest flush count reported by each peer, by storage id. */
  private readonly heard: Map<string, number>;
  private readonly confirmedBy = new Set<NodeId>();
  private hasPassed: boolean;
  private flushes: number;
  private hasNews = false;
  private writtenMs = 0;

  /** `foundFlushes` is the log's flush count when it was opened. Undefined disables the check. */
  constructor(
    private readonly env: Environment,
    private readonly foundFlushes: number | undefined,
    heard: ReadonlyMap<string, number> = new Map(),
  ) {
    this.heard = new Map(heard);
    this.hasPassed = foundFlushes === undefined;
    this.flushes = foundFlushes ?? 0;
  }

  /** True once the check has passed, which allows this node to vote. */
  get isPassed(): boolean {
    if (this.hasPassed) return true;
    const { membership, nodeId } = this.env;
    const voters = membership.set.members.filter(({ votes }) => votes);
    const confirmed = voters.filter((voter) => voter.nodeId === nodeId || this.confirmedBy.has(voter.nodeId));
    this.hasPassed = confirmed.length > voters.length / 2;
    return this.hasPassed;
  }

  /**
   * The flush count to report to peers. Until the check for a rolled-back disk has passed, this is the count found at
   * startup. Counting newer flushes could make a rolled-back disk look up to date.
   */
  get reportedFlushes(): number {
    return this.isPassed ? this.flushes : (this.foundFlushes ?? 0);
  }

  /** Takes the log's current flush count from the host. */
  onTick(flushes: number | undefined): void {
    this.flushes = Math.max(this.flushes, flushes ?? 0);
  }

  /** The highest flush count received for the disk with this storage id. */
  heardOf(storageId: string): number {
    return this.heard.get(storageId) ?? 0;
  }

  /**
   * Records a peer's flush count. If the peer knows a higher count for this node than the disk had at start, the disk
   * is an older copy, and that count is returned.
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

  /** Persists the peers' flush counts, but only along with another write: they aren't worth a flush of their own. */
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
