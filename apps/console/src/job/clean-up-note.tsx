import { cleanUpPhaseOf, overlapText, UNFINISHED_CLEAN_UP_REASONS } from '@synod/wire/display';
import type { Job } from '../api/types.js';
import { Ago } from '../components/marks.js';
import { sentence } from '../text/format.js';

/** Says how far the handler of a cancelled or failed job has come with cleaning up. */
export function CleanUpNote({ job }: { job: Job }) {
  const { cleanUp } = job;
  const phase = cleanUpPhaseOf(job);
  if (cleanUp === undefined || phase === undefined || phase === 'unknown') return null;
  const cause = cleanUp.failure ? 'The job has failed' : 'The job was cancelled';
  switch (phase) {
    case 'awaitsCalledJobs':
      return <p class="note warn">{cause}, and cleans up when its called jobs have ended.</p>;
    case 'awaitsUniqueKey':
      return <p class="note warn">{cause}, and cleans up when its unique key is free.</p>;
    case 'awaitsAttempt':
      return <p class="note warn">{cause}, and its clean-up waits to run. Its time stands still meanwhile.</p>;
    case 'running':
      return (
        <p class="note warn">
          {cause}, and its handler is cleaning up. Its time ends <Ago timeMs={cleanUp.deadlineMs} />.
        </p>
      );
    case 'finished':
      return <p class="note good">The handler has finished cleaning up.</p>;
    case 'failed':
    case 'timedOut':
    case 'aborted':
    case 'overlapped':
      return (
        <p class="note bad">
          The handler has not finished cleaning up: {UNFINISHED_CLEAN_UP_REASONS[phase]}.
          {cleanUp.overtook && ` ${sentence(overlapText(cleanUp.overtook))}`}
        </p>
      );
  }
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
