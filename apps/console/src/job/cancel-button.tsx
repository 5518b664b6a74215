import { stoppingPhaseOf } from '@synod/wire/display';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import type { Job } from '../api/types.js';
import { Dialog, DialogButton, ReasonDialog } from '../components/dialog.js';
import { exactly } from '../text/durations.js';

/** A button that cancels a job, or stops the clean-up of a job that was cancelled before. */
export function CancelButton({ job }: { job: Job }) {
  const isCleaningUp = stoppingPhaseOf(job) === 'cleaningUp';
  return (
    <DialogButton class="bad" dialog={isCleaningUp ? <ForceDialog job={job} /> : <CancelDialog job={job} />}>
      {isCleaningUp ? 'Stop cleaning up' : 'Cancel'}
    </DialogButton>
  );
}

function CancelDialog({ job }: { job: Job }) {
  const hasOpenCalls = job.journal?.entries.some(({ children }) => children.some(({ state }) => !state));
  const cleanUpTimeoutMs = Number(job.spec?.cleanUpTimeoutMs ?? 0);
  return (
    <ReasonDialog
      title="Cancel this job"
      confirm="Cancel the job"
      isDangerous
      run={(reason) => cancel(job, { reason })}
    >
      {cleanUpTimeoutMs > 0
        ? `If it has started, its handler may clean up for ${exactly(cleanUpTimeoutMs)}.`
        : 'If it runs, it is asked to end, and killed when its grace is over.'}
      {hasOpenCalls && ' The unfinished jobs that it has called are cancelled too.'}
    </ReasonDialog>
  );
}

function ForceDialog({ job }: { job: Job }) {
  return (
    <Dialog title="Stop cleaning up" confirm="Stop the job" isDangerous run={() => cancel(job, { force: true })}>
      <p>The job ends now. Whatever its handler has not undone yet stays as it is.</p>
    </Dialog>
  );
}

function cancel({ jobId }: Job, request: { reason: string } | { force: true }): Promise<unknown> {
  return change('POST', path`/v1/jobs/${jobId}:cancel`, request);
}
