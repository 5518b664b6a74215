import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { JobList } from '../api/types.js';
import { Loaded, Page } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { here, parameter } from '../shell/router.js';
import { WaitingJob } from './waiting-steps.js';

/** Each row also loads its job or its workflow, so a page is short. */
const PAGE_SIZE = 20;

export function ApprovalsPage() {
  const pageToken = parameter('pageToken');
  const query = { awaitingSignal: true, view: 'summary', pageSize: PAGE_SIZE, pageToken };
  const live = useLive<JobList>(withQuery('/v1/jobs', query), ['jobs']);
  return (
    <Page title="Approvals">
      <Loaded from={live}>
        {({ jobs, nextPageToken }) => (
          <>
            {jobs.length === 0 ? (
              <p class="card empty no-approvals">
                {pageToken || nextPageToken
                  ? 'Nothing on this page waits for approval.'
                  : 'Nothing waits for approval.'}
                <br />A workflow step with <code>{'wait: {prompt: Deploy?}'}</code> appears here when its turn comes. So
                does a handler that calls <code>waitForSignal</code>, or <code>select</code> with a signal.
              </p>
            ) : (
              <ul class="stack" aria-label="Waiting for approval">
                {jobs.map((job) => (
                  <li key={job.jobId}>
                    <WaitingJob job={job} isListed />
                  </li>
                ))}
              </ul>
            )}
            <div class="row centred">
              {pageToken ? (
                <a class="button" href={withBase('/approvals')}>
                  Newest
                </a>
              ) : null}
              {nextPageToken ? (
                <a class="button" href={withBase(here({ pageToken: nextPageToken }))}>
                  Older
                </a>
              ) : null}
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}
