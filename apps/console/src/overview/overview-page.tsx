import { withBase } from '../api/public-url.js';
import type { Cluster, QueueList } from '../api/types.js';
import { HealthSummary } from '../cluster/health-summary.js';
import { NewestJobsCard, useNewestJobs } from '../jobs/job-table.js';
import { useLive, type Live } from '../live/use-live.js';
import { Facts, Page } from '../components/layout.js';
import { number } from '../text/format.js';
import { Attention } from './attention.js';
import { FirstJob } from './first-job.js';
import { Rates, useStats } from './rates.js';

export function OverviewPage({ cluster }: { cluster: Live<Cluster> }) {
  const stats = useStats();
  const queues = useLive<QueueList>('/v1/queues', ['queues', 'jobs']);
  const newest = useNewestJobs();
  const isEmpty = newest.data?.jobs.length === 0 && newest.data.nextPageToken === '' && !newest.data.notKept;
  return (
    <Page title="Overview">
      <div class="columns even">
        <HealthSummary cluster={cluster} />
        {cluster.data && <UnderWay {...cluster.data} />}
      </div>
      {isEmpty && cluster.data && <FirstJob cluster={cluster.data} />}
      <div class="columns even">
        <Attention queues={queues} stats={stats} />
        <Rates stats={stats} />
      </div>
      {!isEmpty && <NewestJobsCard jobs={newest} />}
    </Page>
  );
}

function UnderWay({ jobsByState }: Cluster) {
  const link = (...states: ['running' | 'ready' | 'waiting', ...string[]]) => {
    const count = number(states.reduce((sum, state) => sum + Number(jobsByState[state] ?? 0), 0));
    return (
      <a href={withBase(`/jobs?states=${states.join('&states=')}`)} aria-label={`${count} ${states[0]}`}>
        {count}
      </a>
    );
  };
  return (
    <div class="card">
      <Facts
        variant="figures"
        of={{ Running: link('running', 'assigned'), Ready: link('ready'), Waiting: link('waiting') }}
      />
    </div>
  );
}
