import { LOCAL_CONSOLE_TOKEN_NAME } from '@synod/wire/browser';
import { withBase } from '../api/public-url.js';
import { caller } from '../api/session.js';
import type { Cluster, WorkerList } from '../api/types.js';
import { Copyable } from '../components/copyable.js';
import { Card } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { SubmitLink } from '../start/submit-link.js';

/** Shows a newcomer how to get from an empty cluster to a first job. */
export function FirstJob({ cluster }: { cluster: Cluster }) {
  const workers = useLive<WorkerList>('/v1/workers', ['workers']);
  const needsAgent = workers.data?.workers.some(({ runsExec }) => runsExec) === false;
  const token = caller.value?.token;
  const needsLogin = token && token.name !== LOCAL_CONSOLE_TOKEN_NAME;
  const addresses = cluster.members.map(({ address }) => address).join(',');
  return (
    <Card title="Run your first job" actions={<SubmitLink />}>
      <ol class="first-steps">
        <li>
          In a terminal, select this cluster.
          <Copyable text={`export SYNOD_ADDRESS=${addresses}`} />
        </li>
        {needsLogin && (
          <li>
            Sign in with your token.
            <Copyable text="synod login" />
          </li>
        )}
        {needsAgent && (
          <li>
            Start an agent, the worker that runs commands. If you installed with <code>synod setup</code>, create a join
            token, and pass it to <code>synod setup join</code> on the agent’s host.
            <Copyable text="synod cluster invite --role agent" />
          </li>
        )}
        <li>
          Run a command. It appears here right away.
          <Copyable text="synod run -- echo hello" />
        </li>
      </ol>
      <p class="muted">
        To run a job regularly, use a <a href={withBase('/schedules')}>schedule</a>. To explore a separate cluster with
        sample jobs, run <code class="whole">synod dev --demo</code>.
      </p>
    </Card>
  );
}
