/** A day as a run has seen it at some moment. */
export interface Reading {
  readonly day: Day;
  /** The day's `changes` at that moment. */
  readonly changes: number;
  /** True if the run went on without the day, as the first, by a signal or past an unmet wait. */
  readonly wentWithout: boolean;
}

/** How a run has ended. It still stands for its time while the run is retried. */
export interface Outcome {
  readonly jobId: string;
  readonly succeeded: boolean;
  /** What stood when each of the steps was created whose work the run has kept. A change makes the run outdated. */
  readonly readings: readonly Reading[];
  /** What stood when the run first used each wait. Without a change since, the run is not outdated. */
  readonly firstReadings: readonly Reading[];
}

/** One date of a schedule, with the run that stands for each of its times. */
export class Day {
  /** The times that the leader has named for the day. Undefined until it has. */
  times: readonly number[] | undefined = undefined;
  /** How many runs have finished and changed the day. */
  changes = 0;
  /** True once the schedule was deleted. A new schedule with the same id has new days. */
  isForgotten = false;
  /** True if the day may need other runs than `times` says, such as after a run without times or an edit of the timing. */
  hasDoubtfulTimes = false;
  /** True if the log doesn't tell whether a run of the day counts, or what it used. Nothing is claimed about the day. */
  isUncertain = false;
  /** True if a run finished before the leader named several times for the day. That run's time is unknown. */
  private hasRunWithoutTime = false;
  private readonly byTime = new Map<number, Outcome>();
  private last: Outcome | undefined = undefined;

  constructor(
    readonly scheduleId: string,
    readonly date: string,
    /** The ids of the unfinished runs that count for the day. */
    readonly unfinished = new Set<string>(),
  ) {}

  get hasSeveralTimes(): boolean {
    return (this.times?.length ?? 0) > 1;
  }

  /** The runs that stand for the day: the last to finish for each time, or for the whole day if it has one time. */
  get standing(): readonly Outcome[] {
    if (this.hasSeveralTimes) return [...this.byTime.values()];
    return this.last === undefined ? [] : [this.last];
  }

  get hasSucceeded(): boolean {
    const { standing, times = [] } = this;
    if (this.unfinished.size > 0 || standing.length === 0) return false;
    if (this.hasSeveralTimes && !times.every((timeMs) => this.byTime.has(timeMs))) return false;
    return standing.every(({ succeeded }) => succeeded);
  }

  /** Whether the day has a run with an unknown time, and none of its later runs is unfinished or has failed. */
  get mayHaveSucceeded(): boolean {
    return this.hasRunWithoutTime && this.unfinished.size === 0 && this.standing.every(({ succeeded }) => succeeded);
  }

  fixTimes(times: readonly number[]): void {
    this.times = times;
    this.hasRunWithoutTime = this.hasSeveralTimes && this.last !== undefined;
    this.byTime.clear();
  }

  record(nominalMs: number, outcome: Outcome): void {
    this.byTime.set(nominalMs, outcome);
    this.last = outcome;
    this.changes += 1;
    this.hasDoubtfulTimes ||= this.times === undefined;
  }

  read(wentWithout: boolean): Reading {
    return { day: this, changes: this.changes, wentWithout };
  }

  toString(): string {
    const standing = this.standing.map(({ jobId, succeeded }) => `${jobId} ${succeeded ? 'succeeded' : 'failed'}`);
    const runs = [...standing, ...Array.from(this.unfinished, (jobId) => `${jobId} is unfinished`)];
    return `${this.scheduleId} ${this.date} (${this.times?.length ?? 'unnamed'} times; ${runs.join(', ') || 'no run'})`;
  }
}
