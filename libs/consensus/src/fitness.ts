import type { Environment } from './environment.js';
import type { HostHealth } from './io.js';
import type { MemberReport } from './messages.js';
import { CLOCK_SAMPLE_LASTS_ROUNDS, MAX_UNHAPPY_ROUNDS, TOLERATED_LAGS } from './options.js';
import type { NodeId } from './types.js';

/** The status that a peer last reported. */
export interface PeerReport {
  readonly heardAtMs: number;
  readonly wallOffsetMs: number;
  readonly happy: boolean;
  readonly unfitReason: string;
  readonly featureLevel: number;
  readonly lagMs: number;
}

interface ClockSample {
  readonly offsetMs: number;
  readonly takenAtMs: number;
}

/**
 * Decides whether this node is fit to lead. That depends on the host's health, its free disk space, and its clock.
 *
 * The clock matters because the leader stamps log entries with its wall clock, so a wrong clock shifts all due times.
 * No node knows the true time, so each compares its clock with the median of at least a quorum of clocks. With an even
 * number of clocks, any time between the two middle clocks counts as correct. Otherwise, if only two nodes were left
 * and their clocks differed, both would refuse to lead forever.
 */
export class Fitness {
  private health: HostHealth = { happy: true, reason: '' };
  private readonly reports = new Map<NodeId, PeerReport>();
  private readonly samples = new Map<NodeId, ClockSample>();
  private clockIsOff = false;

  constructor(private readonly env: Environment) {}

  get fit(): boolean {
    return this.health.happy && this.env.mayWrite && !this.clockIsOff;
  }

  /**
   * Whether this node may lead. A node with a full disk or a skewed clock never may. A node on an unhealthy host may
   * lead only if no peer is doing better, because some node has to lead even when all hosts are overloaded.
   */
  get fitEnough(): boolean {
    if (this.fit) return true;
    return this.env.mayWrite && !this.clockIsOff && !this.recentReports().some((peer) => this.isDoingBetter(peer));
  }

  get lagMs(): number {
    return this.health.lagMs ?? 0;
  }

  /** The lag of the quickest voter that is in contact, this node included. It is high only if all of them are slow. */
  get groupLagMs(): number {
    return Math.min(this.lagMs, ...this.recentReports().map(({ lagMs }) => lagMs));
  }

  /** One word that says why this node is unfit to lead, such as `diskFull` or `clock`. Empty if the node is fit. */
  get unfitReason(): string {
    if (!this.health.happy) return this.health.reason;
    if (!this.env.mayWrite) return 'diskFull';
    return this.clockIsOff ? 'clock' : '';
  }

  reportOf(peer: NodeId): PeerReport | undefined {
    return this.reports.get(peer);
  }

  /** Whether this node accepts leadership that is handed to it. Being slow is no obstacle if nobody is doing better. */
  get takesHandOver(): boolean {
    return this.fit || (this.health.isSlow === true && this.fitEnough);
  }

  /** True if `peer` recently reported that it leads or follows a working leader, and would take a hand-over. */
  isFit(peer: NodeId): boolean {
    const report = this.recentReportOf(peer);
    if (report?.happy !== true) return false;
    // A stalled member takes a hand-over only if its host measures how slow it is.
    return report.unfitReason === '' || (report.unfitReason === 'eventLoop' && report.lagMs > 0);
  }

  /**
   * Whether a peer would lead better than this unhealthy node. A throttled peer reports good health between its stalls,
   * so its lag counts too. And even a peer that stalls all the time does better than a node whose disk hangs.
   */
  private isDoingBetter({ unfitReason, lagMs }: PeerReport): boolean {
    const { reason, isSlow = false } = this.health;
    const isHealthier = unfitReason === '' || (unfitReason === 'eventLoop' && reason === 'disk');
    return isHealthier && (!isSlow || TOLERATED_LAGS * lagMs < this.lagMs);
  }

  private recentReports(): PeerReport[] {
    return this.env.membership.peers.flatMap((peer) => this.recentReportOf(peer) ?? []);
  }

  private recentReportOf(peer: NodeId): PeerReport | undefined {
    const report = this.reports.get(peer);
    return report !== undefined && this.isWithin(MAX_UNHAPPY_ROUNDS, report.heardAtMs) ? report : undefined;
  }

  onTick(health: HostHealth): void {
    this.health = health;
    this.judgeClock();
  }

  /**
   * Records a peer's status report, which includes the time on the peer's clock. Pass `roundTripMs` only if the report
   * is a reply in the current election round. The peer's time is used to detect clock skew only if `roundTripMs` is
   * given, as its age is otherwise unknown.
   */
  onReport(from: NodeId, report: MemberReport, roundTripMs: number | undefined): void {
    const { nowMs, wallMs, options, membership } = this.env;
    const { happy, unfitReason, featureLevel, lagMs = 0 } = report;
    this.reports.set(from, {
      heardAtMs: nowMs,
      wallOffsetMs: report.wallMs - wallMs,
      happy,
      unfitReason,
      featureLevel,
      lagMs,
    });
    // Estimate how far the peer's clock is ahead of this node's clock. The error can be half the round-trip time, so
    // ignore slow round trips. A round trip can take seconds if this process was paused.
    if (roundTripMs === undefined || roundTripMs > options.maxClockSkewMs || !membership.isVoter(from)) return;
    this.samples.set(from, { offsetMs: report.wallMs + roundTripMs / 2 - wallMs, takenAtMs: nowMs });
  }

  private judgeClock(): void {
    const { membership, options, counters } = this.env;
    const offsets = [0];
    for (const { offsetMs, takenAtMs } of this.samples.values()) {
      if (this.isWithin(CLOCK_SAMPLE_LASTS_ROUNDS, takenAtMs)) offsets.push(offsetMs);
    }
    const wasOff = this.clockIsOff;
    this.clockIsOff =
      offsets.length >= membership.phase1Quorum && distanceFromMedianMs(offsets) > options.maxClockSkewMs;
    if (this.clockIsOff && !wasOff) counters.clockUnfit += 1;
  }

  private isWithin(rounds: number, atMs: number): boolean {
    return this.env.nowMs - atMs <= rounds * this.env.options.electionRoundMs;
  }
}

/**
 * Returns how far this node's clock is from the median clock. `offsets` are relative to this node's clock, so its own
 * offset is 0. With an even number of offsets, any value between the two middle ones counts as the median.
 */
function distanceFromMedianMs(offsets: readonly number[]): number {
  const sorted = [...offsets].sort((left, right) => left - right);
  const low = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const high = sorted[Math.floor(sorted.length / 2)] ?? 0;
  return Math.max(low, -high, 0);
}
