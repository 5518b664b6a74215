import { assert } from '@synod/base';
import type { JobId, JobRecord } from '@synod/jobs';
import { isPrefetched } from '../../fuzzer/drawing/situation.js';
import type { CheckedEntry } from '../../fuzzer/checks/entry-checks.js';
import type { JobChange } from './job-changes.js';

/** Checks that a job forgets no finished step, and gets no new step keys, unless its handler or a user has asked. */
export function checkFinishedSteps({ before, after, wasRetried }: JobChange, entry: CheckedEntry): void {
  const { jobId } = after;
  if (before === undefined || wasRetried || asksToRestart(jobId, entry)) return;
  if (wasGivenBack(before, after)) return;
  const hasRestarted = before.journal?.restarts !== after.journal?.restarts;
  const kept = finishedSteps(after);
  assert(
    !hasRestarted && finishedSteps(before).every((name) => kept.includes(name)),
    'a finished step runs again only after a restart or a retry that somebody asked for',
    () => jobId,
  );
}

/** A step that was recorded before its attempt's start is removed with that attempt. */
function wasGivenBack(before: JobRecord, after: JobRecord): boolean {
  const counterOf = ({ attempts }: JobRecord) => attempts[0]?.fencingToken.counter;
  return isPrefetched(before) && counterOf(before) !== counterOf(after);
}

function finishedSteps({ journal }: JobRecord): readonly string[] {
  const entries = journal?.entries ?? [];
  return entries.filter(({ kind, state }) => kind === 'step' && state === 'succeeded').map(({ name }) => name);
}

function asksToRestart(jobId: JobId, { commands }: CheckedEntry): boolean {
  const reports = commands.flatMap(({ body }) => (body.type === 'reportAttempts' ? body.reports : []));
  return reports.some((report) => report.jobId === jobId && report.end?.restarted);
}
