import type { Environment } from './environment.js';
import type { MemberReport, Message } from './messages.js';
import type { NodeId } from './types.js';

/** How often it is written down what peers said. After a stop of all members a copy that is older than that is found out. */
const WRITE_INTERVAL_MS = 10_000;
/** Of so many disks it is kept; those that were heard last. */
const MAX_DISKS = 64;

/**
 * Finds out whether the disk of this node is as it left it. An older copy, say of a virtual machine that was set back, has forgotten promises that
 * counted. So nodes tell each other how often they have flushed their logs. After a start a node neither promises nor accepts until a quorum,
 * itself included, knows of no later flush of its log than it finds on its disk.
 */
export class DiskCheck {
  /** By storage id. */
  private readonly heard: Map<string, number>;
  private readonly confirmedBy = new Set<NodeId>();
  private hasPassed: boolean;
  private flushes: number;
  private hasNews = false;
  private writtenMs = 0;

  /** `foundFlushes`: those of the log as it was opened; undefined when the host doesn't count them, and then nothing is checked. */
  constructor(
    private readonly env: Environment,
    private readonly foundFlushes: number | undefined,
    heard: ReadonlyMap<string, number> = new Map(),
  ) {
    this.heard = new Map(heard);
    this.hasPassed = foundFlushes === undefined;
    this.flushes = foundFlushes ?? 0;
  }

  /** This node may vote. */
  get isPassed(): boolean {
    if (this.hasPassed) return true;
    const { membership, nodeId } = this.env;
    const voters = membership.set.members.filter(({ votes }) => votes);
    const confirmed = voters.filter((voter) => voter.nodeId === nodeId || this.confirmedBy.has(voter.nodeId));
    this.hasPassed = confirmed.length > voters.length / 2;
    return this.hasPassed;
  }

  /** What peers are told. Until it has passed, a node speaks of what it found: what it wrote since could hide what is missing. */
  get reportedFlushes(): number {
    return this.isPassed ? this.flushes : (this.foundFlushes ?? 0);
  }

  /** The host says how often the log was flushed by now. */
  onTick(flushes: number | undefined): void {
    this.flushes = Math.max(this.flushes, flushes ?? 0);
  }

  /** The most flushes of this disk that anybody told. */
  heardOf(storageId: string): number {
    return this.heard.get(storageId) ?? 0;
  }

  /** Gives the number of flushes that a peer knows of when it is more than there are: this disk is an older copy. */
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

  /** Writes down what was heard, together with something else: it is worth no flush of its own. */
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
