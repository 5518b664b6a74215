import { useContext } from 'preact/hooks';
import { path } from '../api/paths.js';
import type { Job, Step } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Failure } from '../components/layout.js';
import { retryJob, showRetriedJob } from '../job/retry-job.js';
import { RetryContext } from '../job/use-retry.js';
import { useDryRun } from '../live/use-dry-run.js';
import { counted, number } from '../text/format.js';
import { downstreamOf } from './step-graph.js';

const MAX_NAMED = 10;

interface Props {
  readonly job: Job;
  readonly step: Step;
}

/** A button that runs a finished workflow again from one step. It is absent for a step whose turn never came. */
export function RetryFromStep({ job, step }: Props) {
  const hadTurn = step.jobId !== '' || step.state === 'failed';
  const { run } = useContext(RetryContext);
  if (run === undefined || !hadTurn) return null;
  return (
    <DialogButton
      class={step.state === 'failed' ? 'small' : 'small gantt-quiet'}
      aria-label={`Retry from here: ${step.name}`}
      dialog={<RetryDialog job={job} step={step} />}
    >
      Retry<span class="extra">&nbsp;from here</span>
    </DialogButton>
  );
}

function RetryDialog({ job, step: { name } }: Props) {
  const { jobId, parent, parts } = job;
  const later = downstreamOf(parts?.steps ?? [], name);
  const dryRun = useDryRun(path`/v1/jobs/${`${jobId}.${name}`}:retry`, { failedItemsOnly: true });
  const confirm = dryRun.data === undefined ? undefined : `Retry ${counted(later.length + 1, 'step')}`;
  const retry = async () => {
    const note = await retryJob(`${jobId}.${name}`);
    showRetriedJob(job);
    return note;
  };
  return (
    <Dialog title={`Retry from ${name}`} confirm={confirm} run={retry}>
      <p>
        <code>{name}</code> runs again.
      </p>
      {later.length > 0 && (
        <p>
          So do the steps that depend on it: <code>{later.slice(0, MAX_NAMED).join(', ')}</code>
          {later.length > MAX_NAMED && ` and ${number(later.length - MAX_NAMED)} more`}.
        </p>
      )}
      {parent && <p>Outside this workflow, the steps that depend on it run again too.</p>}
      <p class="muted">
        All other steps keep their outcomes and results. If the step has items or inner steps and some failed, only
        those run again.
      </p>
      <Failure text={dryRun.error} />
    </Dialog>
  );
}
