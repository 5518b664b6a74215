import { useState } from 'preact/hooks';
import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';
import type { Cluster, JobList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';
import { DialogButton } from '../components/dialog.js';
import { toggled } from '../components/fields.js';
import { Card, Loaded, Page } from '../components/layout.js';
import { NotKeptNote } from '../components/not-kept.js';
import { address, here, parameter } from '../shell/router.js';
import { SubmitLink } from '../start/submit-link.js';
import { BulkDialog, VERBS } from './bulk-dialog.js';
import { CountDialog } from './count-dialog.js';
import { FilterForm } from './filter-form.js';
import { filterOf, type JobFilter } from './job-filter.js';
import { SORT_TITLES } from './job-sort.js';
import { JobTable } from './job-table.js';
import { MatchingChildJobs } from './matching-child-jobs.js';

export function JobsPage({ cluster }: { cluster: Live<Cluster> }) {
  const { searchParams } = address.value;
  const filter = filterOf(searchParams);
  // A link that was built from an unset variable must not offer to cancel the jobs of all customers.
  const hasEmptyKey = searchParams.get('limitKey') === '';
  return (
    <Page title="Jobs" actions={<SubmitLink />}>
      <FilterForm filter={filter} cluster={cluster.data} />
      {hasEmptyKey ? (
        <p class="note warn" role="alert">
          The limit key in this address is empty. Give a key under Filters, or search without one.
        </p>
      ) : (
        <Found key={address.value.search} filter={filter} sort={parameter('sort')} pageToken={parameter('pageToken')} />
      )}
      {!hasEmptyKey && searchesOnlyWholeJobs(filter) && <MatchingChildJobs filter={filter} />}
    </Page>
  );
}

/** Whether the filter searches for a text, in a list without child jobs. Only whole runs can be outdated. */
function searchesOnlyWholeJobs({ text, childJobs, worker, needsAttention, outdated }: JobFilter): boolean {
  return text !== '' && !(childJobs || worker || needsAttention || outdated);
}

function Found({ filter, sort, pageToken }: { filter: JobFilter; sort: string; pageToken: string }) {
  const live = useLive<JobList>(withQuery('/v1/jobs', { ...filter, sort, pageToken, view: 'summary', pageSize: 50 }), [
    'jobs',
  ]);
  // Freeze the list while any jobs are selected, so that rows don't move under the pointer.
  const [{ ids, held }, select] = useState<{ ids: readonly string[]; held?: JobList | undefined }>({ ids: [] });
  const shown = ids.length > 0 ? { data: held } : live;
  const verbs = VERBS.filter((verb) => may(`${verb.toLowerCase()}Jobs`));
  const toggle = (jobId: string) => select({ ids: toggled(ids, jobId), held: shown.data });
  const clear = () => select({ ids: [] });
  // Counts and bulk actions don't take `outdated` or `sort`, so they would reach other jobs than the list shows.
  const offersActions = ids.length > 0 || (filter.outdated === '' && sort === '');
  const noMatch = searchesOnlyWholeJobs(filter) ? 'No whole job matches.' : 'No job matches.';
  const actions = offersActions && (
    <>
      {ids.length > 0 ? (
        <button class="small" onClick={clear}>
          Select none
        </button>
      ) : (
        <DialogButton class="small" dialog={<CountDialog filter={filter} />}>
          Count
        </DialogButton>
      )}
      {verbs.map((verb) => (
        <DialogButton
          key={verb}
          class="small"
          dialog={<BulkDialog verb={verb} filter={filter} ids={ids} onDone={clear} />}
        >
          {verb} {ids.length > 0 ? 'selected' : 'all'}
        </DialogButton>
      ))}
    </>
  );
  return (
    <Card title={ids.length > 0 ? `${ids.length} selected` : (SORT_TITLES[sort] ?? 'Jobs')} actions={actions}>
      <Loaded from={shown}>
        {({ jobs, nextPageToken, notKept }) => (
          <>
            <JobTable
              jobs={jobs}
              sort={sort}
              empty={nextPageToken ? `None so far. ${sort ? 'Further' : 'Older'} jobs may match.` : noMatch}
              selection={verbs.length > 0 ? { ids, toggle } : undefined}
            />
            <NotKeptNote notKept={notKept} />
            {(pageToken || nextPageToken) && (
              <nav class="row" aria-label="Pages">
                {pageToken && (
                  <a class="button" href={withBase(here({ pageToken: '' }))}>
                    {sort ? 'First' : 'Newest'}
                  </a>
                )}
                {nextPageToken && (
                  <a class="button" href={withBase(here({ pageToken: nextPageToken }))}>
                    {sort ? 'Next' : 'Older'}
                  </a>
                )}
              </nav>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}
