import { useContext } from 'preact/hooks';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import type { Job, JournalEntry, Retried } from '../api/types.js';
import type { Work } from '../components/action.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Facts, Loaded } from '../components/layout.js';
import { RESUMES_CLEAN_UP, showRetriedJob } from '../job/retry-job.js';
import { RetryContext } from '../job/use-retry.js';
import { useLivePost } from '../live/use-live.js';
import { number } from '../text/format.js';

const MAX_NAMED = 10;

/** The fields of a retry request that say how much of the journal to remove. */
type JournalCut = { readonly fromEntry: string } | { readonly fresh: true };

/** A button that runs a finished job again from one entry of its journal. */
export function RetryFromEntry({ job, entry: { name, state } }: { job: Job; entry: JournalEntry }) {
  const { run } = useContext(RetryContext);
  if (run === undefined || state === 'kept') return null;
  return (
    <DialogButton
      class={state === 'failed' ? 'small' : 'small gantt-quiet'}
      aria-label={`Retry from here: ${name}`}
      dialog={<RetryDialog title={`Retry from ${name}`} job={job} cut={{ fromEntry: name }} />}
    >
      Retry<span class="extra">&nbsp;from here</span>
    </DialogButton>
  );
}

/** A button that runs a finished job again with an empty journal. */
export function StartOver({ job }: { job: Job }) {
  const { run } = useContext(RetryContext);
  if (run === undefined) return null;
  return (
    <DialogButton class="small" dialog={<RetryDialog title="Start over" job={job} cut={{ fresh: true }} />}>
      Start over
    </DialogButton>
  );
}

function RetryDialog({ title, job, cut }: { title: string; job: Job; cut: JournalCut }) {
  const url = path`/v1/jobs/${job.jobId}:retry`;
  const request = { ...cut, ifRevision: job.revision };
  const plan = useLivePost<Retried>(url, { ...request, dryRun: true });
  const retry = async () => {
    await change('POST', url, request);
    showRetriedJob(job);
  };
  return (
    <Dialog title={title} confirm={plan.data && 'Retry the job'} isDangerous run={retry}>
      <Loaded from={plan}>{(retried) => <RetryPreview retried={retried} />}</Loaded>
      <p>The steps that run again get new keys, so other systems repeat their effects, such as a payment.</p>
    </Dialog>
  );
}

/** Confirms the plain retry of a called job, whose caller may have gone on without it. */
export function RetryCalledJobDialog({ job, retry }: { job: Job; retry: Work }) {
  const plan = useLivePost<Retried>(path`/v1/jobs/${job.jobId}:retry`, { ifRevision: job.revision, dryRun: true });
  return (
    <Dialog title="Retry this job" confirm={plan.data && 'Retry the job'} run={retry}>
      <Loaded from={plan}>{(retried) => <RetryPreview retried={retried} />}</Loaded>
      <p>Only this job runs again, and not the job that has called it.</p>
    </Dialog>
  );
}

function RetryPreview({ retried: { journal, abandonedBy } }: { retried: Retried }) {
  const resumed = new Set(journal?.resumedCalls);
  return (
    <>
      {abandonedBy && (
        <p class="note warn">
          The caller has gone on without this job, and won't get its new outcome. To repeat the call, retry the job{' '}
          <code>{abandonedBy.jobId}</code> from <code>{abandonedBy.name}</code>.
        </p>
      )}
      {journal?.resumesCleanUp && <p class="note warn">{RESUMES_CLEAN_UP}</p>}
      {journal?.payloadNotice && <p class="note warn">{journal.payloadNotice}</p>}
      <Facts
        of={{
          'Runs again': listed(journal?.removed.filter((name) => !resumed.has(name))),
          'Calls that resume': listed(journal?.resumedCalls),
          Kept: listed(journal?.kept),
          'Stays failed': listed(journal?.keptFailures),
          'Messages received again': journal?.returnedMessages,
        }}
      />
    </>
  );
}

function listed(names: readonly string[] = []): string {
  const more = names.length > MAX_NAMED ? ` and ${number(names.length - MAX_NAMED)} more` : '';
  return names.slice(0, MAX_NAMED).join(', ') + more;
}
