import type { JobId, JobRecord } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { JobChange, ObservedEntry } from '../observed-entry.js';

/** Checks that a job forgets no finished step, and gets no new step keys, unless its handler or a user has asked. */
export function checkFinishedSteps(entry: ObservedEntry): void {
  for (const change of entry.handlerJobs) checkJob(change, entry);
}

function checkJob({ before, after, wasRetried }: JobChange, entry: ObservedEntry): void {
  const { jobId } = after;
  if (before === undefined || wasRetried || asksToRestart(jobId, entry)) return;
  if (wasGivenBack(before, after)) return;
  const hasRestarted = before.journal?.restarts !== after.journal?.restarts;
  const kept = finishedSteps(after);
  expectThat(
    !hasRestarted && finishedSteps(before).every((name) => kept.includes(name)),
    'a finished step runs again only after a restart or a retry that somebody asked for',
    () => jobId,
  );
}

/** A step that was recorded before its attempt's start is removed with that attempt. */
function wasGivenBack(before: JobRecord, after: JobRecord): boolean {
  const counterOf = ({ attempts }: JobRecord) => attempts[0]?.fencingToken.counter;
  const wasPrefetched = before.state === 'assigned' && before.attempts.at(-1)?.prefetched === true;
  return wasPrefetched && counterOf(before) !== counterOf(after);
}

function finishedSteps({ journal }: JobRecord): readonly string[] {
  const entries = journal?.entries ?? [];
  return entries.filter(({ kind, state }) => kind === 'step' && state === 'succeeded').map(({ name }) => name);
}

function asksToRestart(jobId: JobId, { commands }: ObservedEntry): boolean {
  const reports = commands.flatMap(({ body }) => (body.type === 'reportAttempts' ? body.reports : []));
  return reports.some((report) => report.jobId === jobId && report.end?.restarted);
}
