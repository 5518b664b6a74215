import type { Clock, Logger } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';

export interface StampClockModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Voters of the group, this one included. */
  readonly memberCount: () => number;
  readonly status: () => Pick<ReplicaStatus, 'peers'> | undefined;
  /** As far as clocks may differ: `maxClockSkewMs` of the replica. */
  readonly maxSkewMs: number;
}

/** A wall clock that was set is believed once it has stood so for as long, and peers heard since then agree with it. */
const CONFIRM_MS = 2_000;
/** Stamps that are ahead of the right time wait for it at this speed: at none, nothing that waits would go on. */
const SPEED_WHILE_AHEAD = 0.5;

interface Reading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * The wall clock by which a leader stamps, and finds what is due.
 *
 * Applied time is the highest stamp so far and never falls: one stamp an hour ahead, and no wait ends for an hour, under any later
 * leader. The replica stops leading when its clock is off, but it takes a round of polls to see that, and entries are stamped
 * meanwhile. So a leader does not follow a clock that jumps further than clocks may differ. It goes on by the monotonic clock until
 * a majority of the group, heard after the jump, has the new time, too: then the clock was wrong before, or the whole
 * group stood still. So what a stamp is wrong by is bounded by `maxSkewMs`, as long as no majority of clocks is wrong.
 *
 * A new leader goes on from the stamps of the one before in the same way: where one member is away and the clocks of the other two differ, nobody
 * knows which is right, and neither may move the time.
 */
export class StampClock implements Clock {
  /** What was last given out; undefined: the wall clock is taken as it is. */
  private last: Reading | undefined;
  /** The newest stamp of another leader, and when it came. */
  private heard: Reading | undefined;
  private jumpedAtMs: number | undefined;
  private leading = false;
  /** Stamps still go on from those of the leader before. They differ from this clock also when its entries were only applied late here. */
  private isInherited = false;

  constructor(private readonly modules: StampClockModules) {}

  /** An entry of another leader was applied. One that moved no time says nothing. */
  followed(timeMs: number): void {
    if (this.leading || timeMs <= (this.heard?.wallMs ?? 0)) return;
    this.heard = { wallMs: timeMs, monotonicMs: this.modules.clock.monotonicMs() };
  }

  /** Called before anything is stamped in a new leadership, so it can't wait for its turn among the leader tasks. */
  setLeading(leading: boolean): void {
    if (leading === this.leading) return;
    this.leading = leading;
    if (!leading) {
      this.heard = this.last;
      return;
    }
    this.last = this.heard;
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
        logger.info({ jumpMs }, 'stamps go on from the last entry until most members have the time of this clock');
      else
        logger.warn(
          { jumpMs },
          'the wall clock jumped: stamps go on by the old one until most members have the new time',
        );
    }
    if (monotonicMs - this.jumpedAtMs < CONFIRM_MS || !this.isConfirmed(this.jumpedAtMs)) {
      return this.goOn(expectedMs, monotonicMs);
    }
    if (jumpMs < 0) {
      const passedMs = monotonicMs - this.last.monotonicMs;
      return this.goOn(Math.max(wallMs, this.last.wallMs + passedMs * SPEED_WHILE_AHEAD), monotonicMs);
    }
    logger[this.isInherited ? 'info' : 'warn'](
      { jumpMs },
      'most members have the time of this clock: stamps follow it',
    );
    return this.follow(wallMs, monotonicMs);
  }

  private follow(wallMs: number, monotonicMs: number): number {
    this.last = { wallMs, monotonicMs };
    this.jumpedAtMs = undefined;
    this.isInherited = false;
    return wallMs;
  }

  private goOn(wallMs: number, monotonicMs: number): number {
    this.last = { wallMs, monotonicMs };
    return Math.round(wallMs);
  }

  /** A majority, this node included, has its time. */
  private isConfirmed(sinceMs: number): boolean {
    const { memberCount, status, maxSkewMs } = this.modules;
    let agree = 1;
    for (const { learner, heardAtMs = -Infinity, wallOffsetMs = Infinity } of status()?.peers ?? []) {
      if (!learner && heardAtMs > sinceMs && Math.abs(wallOffsetMs) <= maxSkewMs) agree += 1;
    }
    return agree > memberCount() / 2;
  }
}
