import type { Clock, Logger } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import { isReachable } from '../replica/fitness.js';
import { AGREEMENT_MS, agreedReadingMs } from './agreed-clock.js';

export interface SteadyClockModules {
  /** The host's clocks. */
  readonly clock: Clock;
  readonly logger: Logger;
  /** The latest time that the log has carried to this member. */
  readonly clusterTimeMs: () => number;
  readonly isVoter: () => boolean;
  /** The other members with the offsets of their steady clocks. Undefined until the replica has started. */
  readonly peers: () => readonly PeerStatus[] | undefined;
}

/** A forward jump of more than this is held back. */
export const LARGE_JUMP_MS = 24 * 3_600_000;
/** How long a large jump must last before it is followed. */
export const JUMP_HOLD_MS = 10 * 60_000;
/** How long after a large jump nothing is removed for its age. That leaves time to notice the jump and undo it. */
export const AGING_PAUSE_MS = 3_600_000;

/** How long after it has first met a majority a member still takes over the time of a voter that holds a jump back. */
export const SETTLING_MS = 5_000;

interface HeldJump {
  readonly jumpMs: number;
  /** When the jump was noticed, by the monotonic clock. */
  readonly sinceMs: number;
}

/**
 * The wall clock that everything in a coordinator reads, in place of the host's (ADR 0083).
 *
 * A clock that is a year ahead for a moment would expire every job and token, and age the whole history. Asking the
 * other members doesn't help if there are none, or if they share a wrong time server. So this clock ignores a forward
 * jump of more than a day, and keeps counting with the monotonic clock. It follows the jump after ten minutes, or as
 * soon as cluster time or a majority of the members has followed it. Smaller and backward jumps are followed at once,
 * and `StampClock` keeps those out of the log.
 *
 * Members report this clock to each other. A member that restarts during the ten minutes thus learns from any other
 * that its host's clock is not to be followed yet.
 */
export class SteadyClock implements Clock {
  /** This clock's wall time minus the monotonic time. */
  private epochMs: number;
  private held: HeldJump | undefined;
  /** When this clock last jumped. The offsets of the peers that were measured until then are outdated. */
  private changedAtMs = -Infinity;
  private agingResumesAtMs = -Infinity;
  /** When this member has settled on its time, by the monotonic clock. */
  private settledAtMs = Infinity;
  /** Since when a majority has shown the time that this clock holds back. */
  private majorityAheadSinceMs: number | undefined;

  /**
   * The clock for removing things by their age. It reads 0, so that nothing is old, unless `mayPruneByAge` is true.
   */
  readonly aging: Clock = {
    monotonicMs: () => this.monotonicMs(),
    wallMs: () => (this.mayPruneByAge() ? this.wallMs() : 0),
  };

  constructor(private readonly modules: SteadyClockModules) {
    this.epochMs = modules.clock.wallMs() - modules.clock.monotonicMs();
  }

  monotonicMs(): number {
    return this.modules.clock.monotonicMs();
  }

  wallMs(): number {
    const hostMs = this.hostMs();
    const nowMs = this.monotonicMs();
    const jumpMs = Math.round(hostMs - nowMs - this.epochMs);
    if (jumpMs > LARGE_JUMP_MS && this.holdsBack(jumpMs, nowMs)) return Math.round(this.epochMs + nowMs);
    this.follow(hostMs, nowMs);
    return hostMs;
  }

  /** Returns the host's wall clock, with all its jumps. */
  hostMs(): number {
    return this.modules.clock.wallMs();
  }

  /** Returns the size of the jump that is being held back, or 0. */
  heldJumpMs(): number {
    this.wallMs();
    return this.held?.jumpMs ?? 0;
  }

  /** Returns the time of a majority of the voters, or this member's own time if it knows no such majority. */
  majorityMs(): number {
    return this.wallMs() + Math.round(this.majorityOffsetMs() ?? 0);
  }

  /** Whether this clock agrees with a majority of the voters, and has seen no large jump for an hour. */
  mayPruneByAge(): boolean {
    this.wallMs();
    return this.monotonicMs() >= this.agingResumesAtMs && Math.abs(this.majorityOffsetMs() ?? Infinity) <= AGREEMENT_MS;
  }

  /**
   * Call once the state is loaded. A clock that is far ahead of the state is followed at once, because the cluster may
   * have been down for that long. It may be wrong just as well, so nothing is removed for its age yet.
   */
  start(): void {
    const clusterTimeMs = this.modules.clusterTimeMs();
    if (clusterTimeMs > 0 && this.hostMs() - clusterTimeMs > LARGE_JUMP_MS) this.pauseAging();
  }

  /** Compares this clock with the other members' clocks. Call it several times a second. */
  review(): void {
    const nowMs = this.monotonicMs();
    if (nowMs < this.settledAtMs) this.settle(nowMs);
    const heldJumpMs = this.heldJumpMs();
    const isMajorityAhead = heldJumpMs > 0 && Math.abs(heldJumpMs - (this.majorityOffsetMs() ?? 0)) <= AGREEMENT_MS;
    this.majorityAheadSinceMs = isMajorityAhead ? (this.majorityAheadSinceMs ?? nowMs) : undefined;
    // A majority that has only just started is about to take over this clock's time.
    if (nowMs - (this.majorityAheadSinceMs ?? nowMs) >= SETTLING_MS) this.follow(this.hostMs(), nowMs);
  }

  /**
   * Takes over the time of a voter that continues cluster time more than a day behind this clock. The host's clock has
   * then jumped before this process started. The next reading sees that jump, and holds it back.
   */
  private settle(nowMs: number): void {
    const earliestOffsetMs = this.modules.clusterTimeMs() - AGREEMENT_MS - this.wallMs();
    const offsetMs = this.offsetsOfVotersMs().find((offset) => offset < -LARGE_JUMP_MS && offset >= earliestOffsetMs);
    if (offsetMs !== undefined) {
      this.epochMs += offsetMs;
      this.changedAtMs = nowMs;
      this.settledAtMs = nowMs;
    } else if (this.majorityOffsetMs() !== undefined) {
      this.settledAtMs = Math.min(this.settledAtMs, nowMs + SETTLING_MS);
    }
  }

  private holdsBack(jumpMs: number, nowMs: number): boolean {
    const { clusterTimeMs, logger } = this.modules;
    this.pauseAging();
    if (this.hostMs() - clusterTimeMs() <= LARGE_JUMP_MS) return false;
    if (this.held === undefined || Math.abs(jumpMs - this.held.jumpMs) > AGREEMENT_MS) {
      this.held = { jumpMs, sinceMs: nowMs };
      logger.warn(
        { jumpMs },
        "the host's clock jumped ahead by more than a day: it is followed in ten minutes, or at once with `synod cluster reset-time`",
      );
    }
    return nowMs - this.held.sinceMs < JUMP_HOLD_MS;
  }

  private follow(hostMs: number, nowMs: number): void {
    const jumpMs = Math.round(hostMs - nowMs - this.epochMs);
    if (Math.abs(jumpMs) > AGREEMENT_MS) this.changedAtMs = nowMs;
    if (this.held !== undefined)
      this.modules.logger.warn({ jumpMs }, "this coordinator follows its host's clock again");
    this.held = undefined;
    this.epochMs = hostMs - nowMs;
  }

  private pauseAging(): void {
    this.agingResumesAtMs = this.monotonicMs() + AGING_PAUSE_MS;
  }

  /** Returns how far a majority of the voters is ahead of this clock, or undefined if no majority is known to agree. */
  private majorityOffsetMs(): number | undefined {
    const voters = this.modules.peers()?.filter(({ learner }) => !learner);
    if (voters === undefined) return undefined;
    const own = this.modules.isVoter() ? [0] : [];
    return agreedReadingMs([...own, ...this.offsetsOfVotersMs()], own.length + voters.length);
  }

  /** Returns how far the other voters are ahead of this clock, for those that were heard since it last jumped. */
  private offsetsOfVotersMs(): number[] {
    const nowMs = this.monotonicMs();
    return (this.modules.peers() ?? [])
      .filter((peer) => !peer.learner && isReachable(peer, nowMs) && (peer.heardAtMs ?? 0) > this.changedAtMs)
      .flatMap(({ wallOffsetMs }) => wallOffsetMs ?? []);
  }
}
