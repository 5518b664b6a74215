import { expectThat } from '../common/violation.js';

// A change of leader can make the log's time jump, or leave it standing while entries follow. So both must have passed.
const GRACE_MS = 2_000;
const GRACE_ENTRIES = 50;

/** Checks that something which is due happens soon. The cluster may leave such work to later log entries. */
export class Overdue {
  private due = new Map<string, { readonly sinceMs: number; readonly entries: number }>();

  constructor(private readonly invariant: string) {}

  /** Call this after each log entry, with the names of everything that is due and has not happened. */
  check(timeMs: number, names: readonly string[]): void {
    const earlier = this.due;
    this.due = new Map();
    for (const name of names) {
      const { sinceMs, entries } = earlier.get(name) ?? { sinceMs: timeMs, entries: 0 };
      const isInTime = timeMs - sinceMs <= GRACE_MS || entries <= GRACE_ENTRIES;
      expectThat(isInTime, this.invariant, () => `${name}, for ${timeMs - sinceMs} ms and ${entries} entries`);
      this.due.set(name, { sinceMs, entries: entries + 1 });
    }
  }
}
