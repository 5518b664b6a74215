import { hasResources, timeoutText } from '@synod/jobs';
import type { JobRecord, WorkerHold, WorkerRecord } from '@synod/jobs';
import { keepsOff } from '../worker-holds/admission.js';
import type { ExplainingView } from './awaited-run-reason.js';
import { mayNameJobsOf } from './named-jobs.js';

/** How worker holds affect one job. */
export interface HoldEffects {
  /** The ids of the workers that are held against the job. */
  readonly closed: ReadonlySet<string>;
  /** One sentence for the job's own hold, and one for each of the first few holds against it. */
  readonly notes: readonly string[];
}

const MAX_NOTES = 3;

/** Describes the holds on `workers`, which are the reachable workers that can run the job. */
export function holdEffects(
  view: ExplainingView,
  { jobId, spec }: JobRecord,
  workers: readonly WorkerRecord[],
  nowMs: number,
): HoldEffects {
  const { workerHolds } = view;
  const closed = new Set<string>();
  const notes: string[] = [];
  const job = workerHolds.contender(jobId);
  if (job === undefined) return { closed, notes };
  for (const held of workerHolds.inForce()) {
    const { hold } = held;
    const worker = workers.find(({ workerId }) => workerId === hold.workerId);
    if (worker === undefined) continue;
    if (hold.jobId === jobId) {
      notes.unshift(`${hold.workerId} is held for it (${terms(hold, nowMs)})`);
    } else if (keepsOff(held, job, nowMs, (wanted) => hasResources(worker.labels, wanted, worker.heldResources))) {
      closed.add(hold.workerId);
      const queue = view.job(hold.jobId)?.spec.queue;
      const name = queue !== undefined && mayNameJobsOf(view, spec.queue, queue) ? hold.jobId : 'another job';
      notes.push(`${hold.workerId} is held for ${name} (${terms(hold, nowMs)})`);
    }
  }
  return { closed, notes: notes.slice(0, MAX_NOTES) };
}

/** The text names no countdown, because commands that wait for a job print its reason again whenever it changes. */
function terms({ freeAtMs = 0, sinceMs, stallTimeoutMs }: WorkerHold, nowMs: number): string {
  const limit = `the hold moves or ends after ${timeoutText(stallTimeoutMs)} without progress`;
  if (freeAtMs <= nowMs) return limit;
  const within = timeoutText(Math.ceil((freeAtMs - sinceMs) / 1_000) * 1_000);
  return `timeouts make room within ${within} of the hold's start; ${limit}`;
}
