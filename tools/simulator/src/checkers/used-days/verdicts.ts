import type { JobsView } from '@synod/jobs';
import type { Day, Outcome, Reading } from './day.js';

/**
 * Says whether a successful run must be shown as outdated, and whether it may be. The two differ where ADR 0092 prefers a
 * needless alarm to storing more, such as when the steps behind one wait were created at different times.
 */
export class Verdicts {
  private readonly musts = new Map<Outcome, Day | undefined>();
  private readonly mays = new Map<Outcome, boolean>();

  constructor(private readonly view: Pick<JobsView, 'scheduleDay'>) {}

  /** Returns a day because of which the run must be shown as outdated. */
  staleInputOf(outcome: Outcome): Day | undefined {
    if (!this.musts.has(outcome)) {
      // Runs from before and after an edit can have used each other's days.
      this.musts.set(outcome, undefined);
      this.musts.set(outcome, outcome.readings.find((reading) => this.isStale(reading))?.day);
    }
    return this.musts.get(outcome);
  }

  mayBeOutdated(outcome: Outcome): boolean {
    if (!this.mays.has(outcome)) {
      this.mays.set(outcome, true);
      this.mays.set(
        outcome,
        outcome.firstReadings.some((reading) => this.mayBeStale(reading)),
      );
    }
    return this.mays.get(outcome) === true;
  }

  private isStale({ day, changes, wentWithout }: Reading): boolean {
    if (day.isForgotten || day.isUncertain) return false;
    if (wentWithout) return day.changes > changes && this.hasArrived(day);
    if (day.changes > changes) return true;
    if (!day.hasSucceeded) return !day.mayHaveSucceeded;
    return day.standing.some((outcome) => this.staleInputOf(outcome) !== undefined);
  }

  /** A day with doubtful times may need more runs than the model knows of. */
  private hasArrived(day: Day): boolean {
    if (!day.hasDoubtfulTimes) return day.hasSucceeded;
    return this.view.scheduleDay(day.scheduleId, day.date).status === 'succeeded';
  }

  private mayBeStale({ day, changes, wentWithout }: Reading): boolean {
    if (day.isForgotten || day.isUncertain || day.changes > changes) return true;
    // A signal may have come although the day was there, and the run has then used it.
    if (wentWithout && day.changes === 0) return false;
    if (!day.hasSucceeded || (day.hasDoubtfulTimes && day.changes > 1)) return true;
    return day.standing.some((outcome) => this.mayBeOutdated(outcome));
  }
}
