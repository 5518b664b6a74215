import { withQuery } from '../api/paths.js';
import type { Cluster } from '../api/types.js';
import type { Live } from '../live/use-live.js';

export const HEALTHY_PREFIX = 'all well: ';

/** The sections of the console that show the cause of an alert. */
export type HealthSection = 'cluster' | 'workers';

export interface Alert {
  readonly section: HealthSection;
  readonly message: string;
  /** The path of the page that shows the cause. */
  readonly to: string;
}

/** Returns the alerts that belong to a section, or all alerts if no section is given. */
export function alertsOf({ data }: Live<Cluster>, section?: HealthSection): Alert[] {
  if (data === undefined || data.verdict.startsWith(HEALTHY_PREFIX)) return [];
  return data.alerts
    .map(({ source, message, workerId }): Alert =>
      source === 'workers'
        ? { section: 'workers', message, to: withQuery('/workers', { find: workerId }) }
        : { section: 'cluster', message, to: '/cluster' },
    )
    .filter((alert) => section === undefined || alert.section === section);
}

/**
 * Whether the cluster can't serve requests. A failed status request counts, whatever the previous response said,
 * because a cluster that requires access tokens refuses status requests while it has no leader.
 */
export function isDown({ data, error }: Live<Cluster>): boolean {
  return error !== undefined || data?.leaderId === '';
}

/** The colour of a section's warning mark in the header, or undefined if the section has no problem. */
export function alarmOf(cluster: Live<Cluster>, section: string): 'bad' | 'warn' | undefined {
  if (section === 'cluster' && isDown(cluster)) return 'bad';
  return alertsOf(cluster).some((alert) => alert.section === section) ? 'warn' : undefined;
}
