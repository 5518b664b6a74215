import { jobFile } from '@synod/job-file/browser';
import { phaseOf } from '@synod/wire/display';
import { useContext } from 'preact/hooks';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job } from '../api/types.js';
import { Action } from '../components/action.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { JobFileButton } from '../components/job-file-button.js';
import { RetryCalledJobDialog } from '../journal/retry-buttons.js';
import { navigate } from '../shell/router.js';
import { ResubmitDialog } from '../start/resubmit-dialog.js';
import { hasEnded } from '../text/jobs.js';
import { CancelButton } from './cancel-button.js';
import { retryJob, showRetriedJob } from './retry-job.js';
import { isCleanedUp } from './retry-obstacle.js';
import { RetryContext } from './use-retry.js';

export function JobActions({ job }: { job: Job }) {
  const { jobId, spec, state, revision } = job;
  const { run } = useContext(RetryContext);
  const at = path`/v1/jobs/${jobId}`;
  const remove = async () => {
    await change('DELETE', `${at}?ifRevision=${revision}`);
    navigate('/jobs');
    return `${jobId} is deleted.`;
  };
  const deleteDialog = (
    <Dialog title="Delete this job" confirm="Delete the job" isDangerous run={remove}>
      <p>Its payload, its output and its child jobs are removed too. This can't be undone.</p>
    </Dialog>
  );
  const isRetryAwaitingTurn = job.waitReason === 'overlap' && job.retriedAtMs !== undefined;
  const canRunNow =
    state === 'waiting' &&
    !isRetryAwaitingTurn &&
    job.waitReason !== undefined &&
    job.waitReason !== 'signal' &&
    job.waitReason !== 'call' &&
    job.waitReason !== 'message' &&
    job.waitReason !== 'select' &&
    job.waitReason !== 'scheduleRun' &&
    job.waitReason !== 'stoppedHandler' &&
    job.waitReason !== 'uniqueKey';
  const phase = phaseOf(job);
  const isDone = phase === 'succeeded' || phase === 'markedSucceeded';
  const canRetry = canRunNow || (run !== undefined && !isDone && !isCleanedUp(job));
  return (
    <>
      {canRetry && may('retryJob', spec?.queue) && <RetryButton job={job} />}
      {spec && !job.parent && !job.filesNotKept && may('resubmitJob', spec.queue) && (
        <DialogButton dialog={<ResubmitDialog job={job} spec={spec} />}>Resubmit</DialogButton>
      )}
      {spec && !spec.wait && <JobFileButton name={jobId} write={() => jobFile(spec)} />}
      {!hasEnded(job) && may('cancelJob', spec?.queue) && <CancelButton job={job} />}
      {hasEnded(job) && !job.parent && may('deleteJob', spec?.queue) && (
        <DialogButton class="bad" dialog={deleteDialog}>
          Delete
        </DialogButton>
      )}
    </>
  );
}

function RetryButton({ job }: { job: Job }) {
  const retry = async () => {
    const note = await retryJob(job.jobId, job.revision);
    showRetriedJob(job);
    return note;
  };
  if (job.calledBy && hasEnded(job)) {
    return (
      <DialogButton class="primary" dialog={<RetryCalledJobDialog job={job} retry={retry} />}>
        {retryLabel(job)}
      </DialogButton>
    );
  }
  return (
    <Action class="primary" run={retry}>
      {retryLabel(job)}
    </Action>
  );
}

function retryLabel({ state, waitReason }: Job): string {
  if (state === 'waiting') return waitReason === 'sleep' ? 'Wake now' : 'Run now';
  return state === 'succeeded' ? 'Retry failures' : 'Retry';
}
