import type { Clock, Logger } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';

export interface StampClockModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The number of voters in the group, including this node. */
  readonly memberCount: () => number;
  readonly status: () => Pick<ReplicaStatus, 'peers'> | undefined;
  /** How far the members' clocks may differ: the replica's `maxClockSkewMs`. */
  readonly maxSkewMs: number;
}

/**
 * A jump of the wall clock is accepted only after it has lasted this long and a majority has reported a matching time.
 */
const CONFIRM_MS = 2_000;
/**
 * While timestamps are ahead of the real time, they advance at this fraction of normal speed until the real time
 * catches up. Freezing them instead would stall everything that waits for a delay to end.
 */
const SPEED_WHILE_AHEAD = 0.5;

interface Reading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * The wall clock that a leader uses to timestamp entries and to decide what is due. It protects against clock jumps.
 *
 * The state's time is the highest stamp so far and never falls. One stamp that is an hour ahead would stall every delay
 * for an hour, under later leaders too. A replica gives up leadership when its clock is off, but noticing that takes a
 * round of polls, and entries are stamped meanwhile.
 *
 * So this clock ignores a jump of more than `maxSkewMs` and continues by the monotonic clock. It accepts the new time
 * once a majority of the group has reported that time after the jump, which means that the old time was wrong or the
 * whole group was paused. A stamp is therefore off by at most `maxSkewMs`, unless a majority of the clocks is wrong.
 *
 * A new leader continues from its predecessor's stamps in the same way. If one of three members is unreachable and the
 * clocks of the other two differ, there is no way to tell which is right, and neither may move the time.
 */
export class StampClock implements Clock {
  /** The last time that `wallMs` returned. While undefined, the wall clock is trusted. */
  private last: Reading | undefined;
  /** The previous leader's newest timestamp, and the monotonic time at which its entry was applied here. */
  private previousLeader: Reading | undefined;
  private jumpedAtMs: number | undefined;
  private leading = false;
  /**
   * True while this clock still counts on from the previous leader's last timestamp. It may then differ from the local
   * clock merely because that leader's entries were applied late here, so the difference is not logged as a warning.
   */
  private isInherited = false;

  constructor(private readonly modules: StampClockModules) {}

  /**
   * Records the state's time after another leader's entry was applied. Ignores entries that didn't advance the time.
   */
  followed(timeMs: number): void {
    if (this.leading || timeMs <= (this.previousLeader?.wallMs ?? 0)) return;
    this.previousLeader = { wallMs: timeMs, monotonicMs: this.modules.clock.monotonicMs() };
  }

  /**
   * Must be called before a new leader timestamps any entry. Leader tasks start too late for that, so this class isn't
   * one.
   */
  setLeading(leading: boolean): void {
    if (leading === this.leading) return;
    this.leading = leading;
    if (!leading) {
      this.previousLeader = this.last;
      return;
    }
    this.last = this.previousLeader;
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

  /** Whether a majority, counting this node, has reported a time close to the local wall clock after `sinceMs`. */
  private isConfirmed(sinceMs: number): boolean {
    const { memberCount, status, maxSkewMs } = this.modules;
    let agree = 1;
    for (const { learner, heardAtMs = -Infinity, wallOffsetMs = Infinity } of status()?.peers ?? []) {
      if (!learner && heardAtMs > sinceMs && Math.abs(wallOffsetMs) <= maxSkewMs) agree += 1;
    }
    return agree > memberCount() / 2;
  }
}
