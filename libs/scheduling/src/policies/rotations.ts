import type { PlacedJob } from '../plan-round.js';

/** The most rotations that one strategy remembers. It exceeds the number of schedules that a cluster allows by default. */
export const MAX_ROTATIONS = 32_768;

/**
 * Remembers whose turn it is, for each schedule and otherwise for each queue. With a single rotation, two schedules that
 * fire together on two workers would each stay on one worker. So would the two steps of a schedule's workflow, and
 * therefore each step has a rotation of its own.
 */
export class Rotations<Position> {
  /** The rotation that was used longest ago comes first. */
  private readonly byKey = new Map<string, Position>();

  constructor(private latest: Position) {}

  /** A new rotation continues the one that was used last, or new schedules that fire together would share a worker. */
  positionOf(job: PlacedJob): Position {
    return this.byKey.get(keyOf(job)) ?? this.latest;
  }

  /** Stores the position after the job's turn. Beyond `maxRotations`, those that were used longest ago are forgotten. */
  advance(job: PlacedJob, position: Position, maxRotations = MAX_ROTATIONS): void {
    const key = keyOf(job);
    this.latest = position;
    this.byKey.delete(key);
    this.byKey.set(key, position);
    if (this.byKey.size <= maxRotations) return;
    for (const oldest of this.byKey.keys()) {
      this.byKey.delete(oldest);
      if (this.byKey.size <= maxRotations) break;
    }
  }
}

function keyOf({ queue, scheduledBy }: PlacedJob): string {
  return scheduledBy === undefined ? `queue ${queue}` : `schedule ${scheduledBy.scheduleId} ${scheduledBy.step ?? ''}`;
}
