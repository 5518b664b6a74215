import { useContext } from 'preact/hooks';
import type { Job } from '../api/types.js';
import { LinkTo } from '../components/marks.js';
import { addressOf } from '../text/job-title.js';
import { isCleanedUp } from './retry-obstacle.js';
import { RetryContext } from './use-retry.js';

/** Says why the page lacks a retry button that a user would look for, unless another note does. */
export function RetryNote({ job }: { job: Job }) {
  const { run, obstacle } = useContext(RetryContext);
  const [runId = ''] = addressOf(job).split('.');
  const runLink = <LinkTo section="jobs" id={runId} />;
  const hasRetryButtons = job.state !== 'succeeded' || job.parts !== undefined || job.journal !== undefined;
  if (obstacle === 'runUnfinished' && hasRetryButtons) {
    return <p class="note idle">It can be retried after its run {runLink} has ended.</p>;
  }
  if (obstacle === 'unfinished' && job.parts?.failed) {
    return <p class="note idle">What has failed can be retried after the whole run has ended.</p>;
  }
  if (obstacle === 'itemSkipped') {
    return <p class="note idle">Its item has failed in an earlier step. To make up for that, retry {runLink}.</p>;
  }
  if (obstacle === 'filesNotKept' && !job.filesNotKept) {
    return <p class="note idle">It can’t be retried, because the files of its run {runLink} are no longer kept.</p>;
  }
  if (run && isCleanedUp(job)) {
    return <p class="note idle">A retry would continue work that was undone. Use “Start over” in the journal.</p>;
  }
  return null;
}
