import { Cron } from 'croner';
import { cronInvalid } from './cron-error.js';
import { parseCronFields } from './cron-fields.js';
import type { Walls } from './timing.js';

/**
 * Finds the local times that match a cron expression, using the `croner` library. This class knows no time zones: it
 * represents a local date and time (a "wall time") as milliseconds, as if it were UTC. `CronTimes` handles time zones
 * and daylight saving.
 */
export class WallTimes implements Walls {
  /** True if the expression's second, minute or hour field starts with `*`. */
  readonly isWildcard: boolean;
  readonly isSameEachDay = true;
  private readonly cron: Cron;

  /** Throws `cronInvalid` if the expression can't be parsed. */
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
    // The `croner` library works in whole seconds and returns only times strictly after its argument. Start from the
    // previous whole second, so that `wallMs` itself can match.
    const secondBeforeMs = (Math.ceil(wallMs / 1_000) - 1) * 1_000;
    return this.cron.nextRun(new Date(secondBeforeMs))?.getTime();
  }
}

const ANY_DAY_MS = Date.UTC(2000, 0, 1);
