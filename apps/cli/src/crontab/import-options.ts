import type { OverlapPolicy, Schedule } from '@synod/client';
import type { CrontabSource } from './known-schedules.js';

export interface ImportOptions extends CrontabSource {
  /** Where no CRON_TZ says otherwise: the zone in which cron read the file. */
  readonly timeZone: string;
  readonly queue: string | undefined;
  /** Of whom the jobs are where the crontab has no user column; undefined: of whoever the agent runs as. */
  readonly user: string | undefined;
  readonly nowMs: number;
  /** All schedules that there are. */
  readonly known: readonly Schedule[];
  /** Undefined: as cron does, or as it was changed since. */
  readonly overlap: OverlapPolicy | undefined;
  readonly timeoutMs: number | undefined;
  readonly retries: number | undefined;
}
