import { setImmediate as nextTurn } from 'node:timers/promises';
import type { JobsView } from '@synod/jobs';
import { explainJob } from '@synod/scheduling';
import type { WireJobInput } from '@synod/wire';
import { withAwaitedRuns } from './awaited-runs.js';
import { withAwaitedSignals } from './awaited-signals.js';

/** How many jobs are explained before yielding to the event loop. An explanation looks at every worker. */
export const EXPLAINED_AT_ONCE = 5;

/**
 * Adds a pending reason to each running workflow or array of which no child job can start. Such a job is in the state
 * `running`, although nothing runs. Steps that wait for a run get the status of their day, and steps whose
 * handlers wait for a signal are marked.
 */
export async function withPendingReasons(view: JobsView, jobs: readonly WireJobInput[]): Promise<WireJobInput[]> {
  const shown: WireJobInput[] = [];
  let explained = 0;
  for (const job of jobs.map((given) => withAwaitedRuns(view, given))) {
    const { jobId = '', parts, state } = job;
    if (!parts || state !== 'JOB_STATE_RUNNING') {
      shown.push(job);
      continue;
    }
    if ((explained += 1) % EXPLAINED_AT_ONCE === 0) await nextTurn();
    const pendingReason = explainJob(view, jobId)?.stalledBy;
    const withReason = pendingReason === undefined ? job : { ...job, parts: { ...parts, pendingReason } };
    shown.push(withAwaitedSignals(view, withReason));
  }
  return shown;
}
