/**
 * Named counters. The simulator uses them to count injected faults, and the rare events that its runs are meant to
 * trigger.
 */
export class Counts {
  private readonly counts = new Map<string, number>();

  add(name: string, count = 1): void {
    if (count > 0) this.counts.set(name, (this.counts.get(name) ?? 0) + count);
  }

  of(name: string): number {
    return this.counts.get(name) ?? 0;
  }

  /** Returns the counts sorted by name, so that equal counts produce equal reports. */
  toRecord(): Record<string, number> {
    return Object.fromEntries([...this.counts].sort(([left], [right]) => (left < right ? -1 : 1)));
  }
}

/** Adds to one of the counters in a run's report. */
export type CountEvent = (name: string, count?: number) => void;
