import type { Job } from '../api/types.js';
import { Ago } from '../components/marks.js';

const CAUSES = {
  failed: 'it failed',
  timedOut: 'its time ran out',
  aborted: 'the cancellation was forced',
  overlapped: 'some work may not have been undone',
};

/** Says how far the handler of a cancelled or failed job has come with cleaning up. */
export function CleanUpNote({ job: { cleanUp, waitReason } }: { job: Job }) {
  if (cleanUp?.state === undefined) return null;
  if (cleanUp.state === 'finished') return <p class="note good">The handler has finished cleaning up.</p>;
  const cause = cleanUp.failure ? 'The job has failed' : 'The job was cancelled';
  if (cleanUp.awaitsCalledJobs) return <p class="note warn">{cause}, and cleans up when its called jobs have ended.</p>;
  if (waitReason === 'uniqueKey') return <p class="note warn">{cause}, and cleans up when its unique key is free.</p>;
  if (cleanUp.heldSinceMs !== undefined) {
    return <p class="note warn">{cause}, and its clean-up waits to run. Its time stands still meanwhile.</p>;
  }
  if (cleanUp.state === 'running') {
    return (
      <p class="note warn">
        {cause}, and its handler is cleaning up. Its time ends <Ago timeMs={cleanUp.deadlineMs} />.
      </p>
    );
  }
  const { overtook } = cleanUp;
  const steps = (overtook?.steps ?? []).map((name) => ` “${name}”`).join(',');
  return (
    <p class="note bad">
      The handler has not finished cleaning up: {CAUSES[cleanUp.state]}.
      {overtook &&
        ` The clean-up began while attempt ${overtook.attempt} of ${overtook.jobId} was still running${steps}.`}
    </p>
  );
}

/** Says that another job has stopped waiting for this job's handler. */
export function OvertakenNote({ job: { overtakenBy } }: { job: Job }) {
  if (!overtakenBy) return null;
  return (
    <p class="note bad">
      The handler was still running when {overtakenBy} stopped waiting for it. Check what it has done since.
    </p>
  );
}
