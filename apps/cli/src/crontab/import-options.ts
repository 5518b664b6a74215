import type { OverlapPolicy, Schedule } from '@synod/client';
import type { CrontabSource } from './known-schedules.js';

export interface ImportOptions extends CrontabSource {
  /** The time zone for lines without CRON_TZ: the zone in which cron ran them. */
  readonly timeZone: string;
  readonly queue: string | undefined;
  /** The user to run jobs as if the crontab has no user column. Undefined means the agent's user. */
  readonly user: string | undefined;
  readonly nowMs: number;
  /** All schedules that exist in the cluster. */
  readonly known: readonly Schedule[];
  /** If undefined, a new schedule allows overlap, like cron, and an existing schedule keeps its policy. */
  readonly overlap: OverlapPolicy | undefined;
  readonly timeoutMs: number | undefined;
  readonly retries: number | undefined;
}
