import { Cron } from 'croner';
import { cronInvalid } from './cron-error.js';
import { parseCronFields } from './cron-fields.js';

/**
 * The wall-clock times that match a cron expression, found by croner. There is no time zone here: a wall time is in
 * milliseconds, as if the clock showed UTC. `CronTimes` handles zones and daylight saving.
 */
export class WallTimes {
  /** True if the expression's second, minute or hour field starts with `*`. */
  readonly isWildcard: boolean;
  private readonly cron: Cron;

  /** Throws `cronInvalid`. */
  constructor(expression: string) {
    const { fields, isWildcard, bothDays } = parseCronFields(expression);
    this.isWildcard = isWildcard;
    try {
      this.cron = new Cron(fields, { utcOffset: 0, domAndDow: bothDays, paused: true });
    } catch (error) {
      throw cronInvalid('expression', expression, `what croner takes: ${(error as Error).message}`);
    }
  }

  /** True if any time matches the expression. */
  get isEverDue(): boolean {
    return this.notBefore(ANY_DAY_MS) !== undefined;
  }

  /** Returns the first matching wall time at or after `wallMs`. */
  notBefore(wallMs: number): number | undefined {
    // croner returns times strictly after a whole second, so start one second earlier.
    const secondBeforeMs = (Math.ceil(wallMs / 1_000) - 1) * 1_000;
    return this.cron.nextRun(new Date(secondBeforeMs))?.getTime();
  }
}

const ANY_DAY_MS = Date.UTC(2000, 0, 1);
