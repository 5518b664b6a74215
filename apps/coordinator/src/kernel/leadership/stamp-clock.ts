import type { Clock, Logger } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';
import { LARGE_JUMP_MS } from '../time/steady-clock.js';

export interface StampClockModules {
  /** This member's steady clock, which holds back jumps of more than a day. */
  readonly clock: Clock;
  /** The time of the replicated state. */
  readonly stateTimeMs: () => number;
  readonly logger: Logger;
  /** The number of voters in the group, including this node. */
  readonly memberCount: () => number;
  readonly status: () => Pick<ReplicaStatus, 'peers'> | undefined;
  /**
   * The largest allowed difference between the members' clocks, in milliseconds. Same as the replica option
   * `maxClockSkewMs`.
   */
  readonly maxSkewMs: number;
}

/**
 * How long a jump of the system clock must persist before the leader uses the new time. In addition, a majority of the
 * members must report a time that matches the new time.
 */
const CONFIRM_MS = 2_000;
/**
 * How fast the leader's log timestamps advance while they are ahead of the system clock, as a fraction of real time.
 * Advancing slowly lets the system clock catch up. Stopping the timestamps completely would stall every delayed job.
 */
const SPEED_WHILE_AHEAD = 0.5;

interface Reading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * The wall clock that a leader uses to timestamp log entries and to decide what is due. It protects against clock
 * jumps.
 *
 * The replicated state's time is the highest timestamp so far, and falls only on request. A single timestamp that is an hour
 * ahead would therefore stall every delayed job for an hour, even under later leaders. A leader with a wrong clock does
 * step down, but only after its next exchange with its peers, and it timestamps entries until then.
 *
 * So when the system clock jumps by more than `maxSkewMs`, this clock ignores the jump and keeps counting with the
 * monotonic clock. It accepts the new time once a majority of the members reports that time too. A timestamp is
 * therefore wrong by at most `maxSkewMs`, unless a majority of the clocks is wrong.
 *
 * A new leader treats a difference between its own clock and the previous leader's timestamps as such a jump. It keeps
 * counting from those timestamps until a majority agrees with its own clock. For example, one of three members may be
 * unreachable while the other two clocks differ. Nobody can tell which clock is right, so neither may move the time.
 */
export class StampClock implements Clock {
  /**
   * The last time that `wallMs` returned. It is the reference for detecting jumps of the system clock. While it is
   * undefined, `wallMs` trusts the system clock.
   */
  private last: Reading | undefined;
  /** The previous leader's newest timestamp, and the monotonic time at which its entry was applied here. */
  private previousLeader: Reading | undefined;
  private jumpedAtMs: number | undefined;
  private leading = false;
  /**
   * True while a new leader derives its time from the previous leader's last timestamp, plus the time since this node
   * applied that entry. The entry may have been applied late, so the derived time can differ from the local clock.
   * While this is true, such a difference is not logged as a warning.
   */
  private isInherited = false;

  constructor(private readonly modules: StampClockModules) {}

  /**
   * Called on a follower after it has applied a log entry. Remembers the replicated state's time, so that this node can
   * continue from that time if it becomes the leader. Does nothing if the time has not advanced.
   */
  followed(timeMs: number): void {
    if (this.leading || timeMs <= (this.previousLeader?.wallMs ?? 0)) return;
    this.previousLeader = { wallMs: timeMs, monotonicMs: this.modules.clock.monotonicMs() };
  }

  /**
   * Called on every member when the replicated state's time has fallen. The time that it remembers from the previous
   * leader would otherwise return to the log when it leads.
   */
  forgetPreviousLeader(): void {
    this.previousLeader = undefined;
  }

  /** Makes the leader's timestamps continue from `wallMs`, without waiting for a majority to agree. */
  setTo(wallMs: number): void {
    this.follow(wallMs, this.modules.clock.monotonicMs());
  }

  /**
   * Tells this clock whether this node is the leader. A new leader must call this method before it timestamps any log
   * entry. This class can't use the `LeaderTask` interface for that purpose, because leader tasks are started too late.
   */
  setLeading(leading: boolean): void {
    if (leading === this.leading) return;
    this.leading = leading;
    if (!leading) {
      this.previousLeader = this.last;
      return;
    }
    this.last = this.firstReading();
    this.isInherited = true;
    this.jumpedAtMs = undefined;
  }

  monotonicMs(): number {
    return this.modules.clock.monotonicMs();
  }

  wallMs(): number {
    const { clock, logger, maxSkewMs } = this.modules;
    const wallMs = clock.wallMs();
    const monotonicMs = clock.monotonicMs();
    if (this.last === undefined) return this.follow(wallMs, monotonicMs);
    const expectedMs = this.last.wallMs + monotonicMs - this.last.monotonicMs;
    const jumpMs = Math.round(wallMs - expectedMs);
    if (Math.abs(jumpMs) <= maxSkewMs) return this.follow(wallMs, monotonicMs);
    if (this.jumpedAtMs === undefined) {
      this.jumpedAtMs = monotonicMs;
      if (this.isInherited)
        logger.info({ jumpMs }, 'timestamps continue from the last entry until a majority agrees with this clock');
      else
        logger.warn(
          { jumpMs },
          'the wall clock jumped: timestamps continue from the old time until a majority agrees with the new time',
        );
    }
    if (monotonicMs - this.jumpedAtMs < CONFIRM_MS || !this.isConfirmed(this.jumpedAtMs)) {
      return this.advanceTo(expectedMs, monotonicMs);
    }
    if (jumpMs < 0) {
      const passedMs = monotonicMs - this.last.monotonicMs;
      return this.advanceTo(Math.max(wallMs, this.last.wallMs + passedMs * SPEED_WHILE_AHEAD), monotonicMs);
    }
    logger[this.isInherited ? 'info' : 'warn']({ jumpMs }, 'a majority agrees with this clock: timestamps follow it');
    return this.follow(wallMs, monotonicMs);
  }

  /** Returns the time from which a new leader continues. Cluster time would stand still at any time before the state's. */
  private firstReading(): Reading {
    const { clock, stateTimeMs } = this.modules;
    const monotonicMs = clock.monotonicMs();
    const previous = this.previousLeader;
    const wallMs = previous ? previous.wallMs + monotonicMs - previous.monotonicMs : this.earliestClockMs();
    return { wallMs: Math.max(wallMs, stateTimeMs()), monotonicMs };
  }

  /**
   * Returns the time of a leader that has followed no other. Another voter's clock may be days behind its own, because
   * that voter holds a jump back. Until a majority has confirmed a time for a while, the earlier one does less harm.
   */
  private earliestClockMs(): number {
    const { clock, status } = this.modules;
    const offsetsMs = (status()?.peers ?? []).map(({ learner, wallOffsetMs = 0 }) => (learner ? 0 : wallOffsetMs));
    return clock.wallMs() + Math.min(0, ...offsetsMs.filter((offsetMs) => offsetMs < -LARGE_JUMP_MS));
  }

  private follow(wallMs: number, monotonicMs: number): number {
    this.last = { wallMs, monotonicMs };
    this.jumpedAtMs = undefined;
    this.isInherited = false;
    return wallMs;
  }

  private advanceTo(wallMs: number, monotonicMs: number): number {
    this.last = { wallMs, monotonicMs };
    return Math.round(wallMs);
  }

  /**
   * Whether a majority of the voters, counting this node, agrees with this node's wall clock. Only peers that were
   * heard from after `sinceMs` count.
   */
  private isConfirmed(sinceMs: number): boolean {
    const { memberCount, status, maxSkewMs } = this.modules;
    let agree = 1;
    for (const { learner, heardAtMs = -Infinity, wallOffsetMs = Infinity } of status()?.peers ?? []) {
      if (!learner && heardAtMs > sinceMs && Math.abs(wallOffsetMs) <= maxSkewMs) agree += 1;
    }
    return agree > memberCount() / 2;
  }
}
