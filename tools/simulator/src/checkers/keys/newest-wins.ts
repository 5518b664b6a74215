import { assert } from '@synod/base';
import { hasUniqueKey } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { isFinished } from '../../fuzzer/drawing/situation.js';
import { jobsInState } from '../../fuzzer/world.js';
import type { CheckedEntry } from '../../fuzzer/checks/entry-checks.js';

/** Checks the duplicate policy `cancel`, for an entry whose last command is a submission. */
export function checkNewestWins({ commands, isResent, applied, machine }: CheckedEntry): void {
  const command = commands.at(-1)?.body;
  const reply = applied.replies.at(-1);
  if (command?.type !== 'submitJobs' || !command.specs.some(({ onDuplicate }) => onDuplicate === 'cancel')) return;
  if (reply?.type !== 'jobsSubmitted' || reply.replayed || isResent.at(-1)) {
    const hasCancelled = commands.length === 1 && applied.events.some(({ type }) => type === 'cancelRequested');
    assert(!hasCancelled, 'a refused or repeated submission cancels nothing');
    return;
  }
  const unfinished = jobsInState(machine).filter((job) => !isFinished(job));
  for (const [position, spec] of command.specs.entries()) {
    if (spec.onDuplicate !== 'cancel') continue;
    for (const job of unfinished.filter((other) => competeForKey(other.spec, spec))) {
      const isNewest = job.jobId === reply.jobIds[position];
      assert(
        job.cancelRequested !== isNewest,
        'the policy cancel cancels every job of its key but the newest',
        () => job.jobId,
      );
      const isProtected = job.spec.consumer || (isNewest && job.spec.uniqueForMs !== undefined);
      assert(!isProtected, 'the policy cancel leaves orders and consumers alone', () => job.jobId);
    }
  }
}

function competeForKey(left: JobSpec, right: JobSpec): boolean {
  return hasUniqueKey(left) && left.queue === right.queue && left.uniqueKey === right.uniqueKey;
}
