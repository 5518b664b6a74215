import { isCutOff } from '../api/coordinators.js';
import { withBase } from '../api/public-url.js';
import type { Cluster } from '../api/types.js';
import type { Live } from '../live/use-live.js';
import { address } from '../shell/router.js';
import { counted } from '../text/format.js';
import { alertsOf, HEALTHY_PREFIX, isDown, type Alert, type HealthSection } from './health.js';

interface Props {
  readonly cluster: Live<Cluster>;
  /** Limits the summary to the alerts of one section. */
  readonly section?: HealthSection;
}

/** The cluster's health, with a link from each alert to its cause. */
export function HealthSummary({ cluster, section }: Props) {
  const { data, error } = cluster;
  if (isCutOff.value) return null;
  if (isDown(cluster)) {
    const alert: Alert = { section: 'cluster', message: error ?? data?.verdict ?? '', to: '/cluster' };
    return <Alerts tone="bad" title="The cluster is unavailable" alerts={[alert]} />;
  }
  if (data === undefined) {
    return (
      <p class="empty" aria-busy="true">
        Loading…
      </p>
    );
  }
  const alerts = alertsOf(cluster, section);
  if (alerts.length === 0) return <Healthy {...data} />;
  const isOnlyWorkers = alerts.every((alert) => alert.section === 'workers');
  return (
    <Alerts
      tone="warn"
      title={isOnlyWorkers ? 'Workers need attention' : 'The cluster needs attention'}
      alerts={alerts}
    />
  );
}

function Healthy({ verdict, members, leaderId }: Cluster) {
  const isAllHealthy = verdict.startsWith(HEALTHY_PREFIX);
  return (
    <div class="note verdict good">
      <strong role="status">{isAllHealthy ? 'The cluster is healthy' : 'The coordinators are healthy'}</strong>
      <p>
        {isAllHealthy
          ? verdict.slice(HEALTHY_PREFIX.length)
          : `${counted(members.length, 'coordinator')}, led by ${leaderId}`}
      </p>
    </div>
  );
}

function Alerts({ tone, title, alerts }: { tone: 'bad' | 'warn'; title: string; alerts: readonly Alert[] }) {
  const { pathname, search } = address.value;
  return (
    <div class={`note verdict ${tone}`}>
      <strong role="status">{title}</strong>
      <ul>
        {alerts.map(({ message, to }, index) => (
          <li key={index}>{to === pathname + search ? message : <a href={withBase(to)}>{message}</a>}</li>
        ))}
      </ul>
    </div>
  );
}
