import type { OverlapPolicy, Schedule } from '@synod/client';
import type { CrontabSource } from './known-schedules.js';

export interface ImportOptions extends CrontabSource {
  /** The time zone in which cron ran the crontab. It applies to the lines for which the crontab sets no CRON_TZ. */
  readonly timeZone: string;
  readonly queue: string | undefined;
  /** The user that the jobs run as, for a crontab without a user column. Undefined means the agent's user. */
  readonly user: string | undefined;
  readonly nowMs: number;
  /** All schedules that exist in the cluster. */
  readonly known: readonly Schedule[];
  /**
   * What to do when a schedule fires while its previous job is still running. If undefined, a new schedule runs both
   * jobs, as cron does, and an existing schedule keeps its current policy.
   */
  readonly overlap: OverlapPolicy | undefined;
  readonly timeoutMs: number | undefined;
  readonly retries: number | undefined;
}
