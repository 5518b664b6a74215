import { hasUniqueKey } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

/** Checks the duplicate policy `cancel`, for an entry whose last command is a submission. */
export function checkNewestWins({ commands, view }: ObservedEntry): void {
  const command = commands.at(-1)?.body;
  const reply = commands.at(-1)?.reply;
  if (command?.type !== 'submitJobs' || !command.specs.some(({ onDuplicate }) => onDuplicate === 'cancel')) return;
  if (reply?.type !== 'jobsSubmitted' || reply.replayed) {
    const hasCancelled = commands.at(-1)?.events.some(({ type }) => type === 'cancelRequested');
    expectThat(!hasCancelled, 'a refused or repeated submission cancels nothing', command.type);
    return;
  }
  const unfinished = view.listJobs(
    { queue: '', states: ['waiting', 'ready', 'assigned', 'running'] },
    undefined,
    Infinity,
  );
  for (const [position, spec] of command.specs.entries()) {
    if (spec.onDuplicate !== 'cancel') continue;
    for (const job of unfinished.filter((other) => competeForKey(other.spec, spec))) {
      const isNewest = job.jobId === reply.jobIds[position];
      expectThat(
        job.cancelRequested !== isNewest,
        'the policy cancel cancels every job of its key but the newest',
        () => job.jobId,
      );
      const isProtected = job.spec.consumer || (isNewest && job.spec.uniqueForMs !== undefined);
      expectThat(!isProtected, 'the policy cancel leaves orders and consumers alone', () => job.jobId);
    }
  }
}

function competeForKey(left: JobSpec, right: JobSpec): boolean {
  return hasUniqueKey(left) && left.queue === right.queue && left.uniqueKey === right.uniqueKey;
}
