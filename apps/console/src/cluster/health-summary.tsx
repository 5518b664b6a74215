import { isCutOff } from '../api/coordinators.js';
import type { Cluster } from '../api/types.js';
import type { Live } from '../live/use-live.js';

const HEALTHY_PREFIX = 'all well: ';
const TITLES = { good: 'The cluster is healthy', warn: 'The cluster needs a look', bad: 'The cluster does not serve' };

/**
 * Returns the colour that indicates the cluster's health. If the latest status request failed, the colour is `bad`,
 * whatever the previous response said. The reason is that a cluster that requires access tokens refuses status requests
 * while it has no leader.
 */
export function toneOfCluster({ data, error }: Live<Cluster>): keyof typeof TITLES | undefined {
  if (error !== undefined || data?.leaderId === '') return 'bad';
  return data && (data.verdict.startsWith(HEALTHY_PREFIX) ? 'good' : 'warn');
}

export function HealthSummary({ cluster }: { cluster: Live<Cluster> }) {
  const tone = toneOfCluster(cluster);
  if (isCutOff.value) return null;
  if (tone === undefined)
    return (
      <p class="empty" aria-busy="true">
        Loading…
      </p>
    );
  return (
    <div class={`note verdict ${tone}`}>
      <strong role="status">{TITLES[tone]}</strong>
      <p>{cluster.error ?? cluster.data?.verdict.replace(HEALTHY_PREFIX, '')}</p>
    </div>
  );
}
