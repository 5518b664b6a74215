import { useEffect, useErrorBoundary } from 'preact/hooks';
import { learnMembers } from '../api/coordinators.js';
import { messageOf } from '../api/problem.js';
import { withBase } from '../api/public-url.js';
import { needsToken, read } from '../api/requests.js';
import { caller } from '../api/session.js';
import type { Caller, Cluster } from '../api/types.js';
import { ApprovalsPage } from '../approvals/approvals-page.js';
import { ClusterPage } from '../cluster/cluster-page.js';
import { isDown } from '../cluster/health.js';
import { JobPage } from '../job/job-page.js';
import { JobsPage } from '../jobs/jobs-page.js';
import { LimitPage } from '../limits/limit-page.js';
import { LimitsPage } from '../limits/limits-page.js';
import { useLive, type Live } from '../live/use-live.js';
import { OverviewPage } from '../overview/overview-page.js';
import { closeDialog, OpenDialog } from '../components/dialog.js';
import { Page } from '../components/layout.js';
import { IsClusterDown } from '../components/outage.js';
import { Toast } from '../components/toast.js';
import { PlacementPage } from '../placement/placement-page.js';
import { QueuePage } from '../queues/queue-page.js';
import { QueuesPage } from '../queues/queues-page.js';
import { SchedulePage } from '../schedules/schedule-page.js';
import { SchedulesPage } from '../schedules/schedules-page.js';
import { SubmitPage } from '../start/submit-page.js';
import { WorkersPage } from '../workers/workers-page.js';
import { Footer, Header, OutageBanner } from './frame.js';
import { address } from './router.js';
import { SignIn } from './sign-in.js';

export function App() {
  return needsToken.value ? <SignIn /> : <Console />;
}

function Console() {
  const { pathname } = address.value;
  // Loading the cluster status costs a call to every coordinator. To avoid adding load, reload it less often while the
  // cluster is busy than while it is idle.
  const cluster = useLive('cluster', ['jobs', 'workers'], { idleMs: 6_000, busyMs: 15_000, load: loadCluster });
  useLive('me', [], { idleMs: 60_000, load: async (stop) => (caller.value = await read<Caller>('/v1/me', stop)) });
  useEffect(() => closeDialog, [pathname]);
  return (
    <IsClusterDown.Provider value={isDown(cluster)}>
      <Header cluster={cluster} />
      <main id="content">
        <OutageBanner />
        <Guarded key={pathname} pathname={pathname} cluster={cluster} />
        <OpenDialog />
        <Toast />
      </main>
      <Footer />
    </IsClusterDown.Provider>
  );
}

async function loadCluster(stop: AbortSignal): Promise<Cluster> {
  const cluster = await read<Cluster>('/v1/cluster?brief=true', stop);
  learnMembers(cluster.members);
  return cluster;
}

interface RouteProps {
  readonly pathname: string;
  readonly cluster: Live<Cluster>;
}

/** An error boundary around the current page, so that a rendering error leaves the other pages usable. */
function Guarded(props: RouteProps) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown)) as [unknown, unknown];
  return error === undefined ? <Route {...props} /> : <Page title="This page can’t be shown">{messageOf(error)}</Page>;
}

function Route({ pathname, cluster }: RouteProps) {
  const [, section = '', id] = pathname.split('/').map(decodeURIComponent);
  switch (section) {
    case '':
      return <OverviewPage cluster={cluster} />;
    case 'jobs':
      return id ? <JobPage jobId={id} /> : <JobsPage cluster={cluster} />;
    case 'schedules':
      return id ? <SchedulePage scheduleId={id} /> : <SchedulesPage />;
    case 'submit':
      return <SubmitPage />;
    case 'approvals':
      return <ApprovalsPage />;
    case 'queues':
      return id ? <QueuePage name={id} /> : <QueuesPage />;
    case 'limits':
      return id ? <LimitPage name={id} /> : <LimitsPage />;
    case 'workers':
      return <WorkersPage cluster={cluster} />;
    case 'cluster':
      return <ClusterPage cluster={cluster} />;
    case 'placement':
      return <PlacementPage />;
    default:
      return (
        <Page title="There is no such page">
          <a href={withBase('/')}>Go to the overview</a>
        </Page>
      );
  }
}
