import type { ProposedWorker } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { mintJobId } from '../../model/records/jobs/job-id.js';
import { VALUES_LABEL } from '../../model/records/journals/journal-needs.js';
import { placementOf } from '../../model/records/workers/placement.js';
import type { WorkerDescription } from '../../model/records/workers/worker.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { workerFits } from '../../services/placement/worker-fit.js';
import { refusalOfTask } from '../../services/secrets/grants.js';
import { assign } from './assign-jobs.js';

// A job that can start at once is assigned in the log entry that submits it (ADR 0069). The leader chooses the worker
// before it knows what else the log will hold, so the state machine checks the order of the jobs here.

/** Remembers the leader's choice for the job that this log entry created at `index`, until the entry ends. */
export function noteProposedWorker(state: JobsState, entry: EntryContext, index: number, worker: ProposedWorker): void {
  entry.proposedWorkers ??= new Map();
  entry.proposedWorkers.set(mintJobId(state.options.groupId, entry.slot, index), worker);
}

/**
 * Assigns the new jobs that came with a worker. Call it after the entry's last command, because any command may make
 * a more urgent job ready. A job that is not assigned here is left to the planner.
 */
export function assignOnSubmission(state: JobsState, entry: EntryContext): void {
  if (entry.proposedWorkers === undefined) return;
  for (const [jobId, proposed] of entry.proposedWorkers) {
    const job = state.jobs.find(jobId);
    const worker = state.workers.get(proposed.workerId)?.description;
    if (job?.state !== 'ready' || worker === undefined) continue;
    const { policy } = placementOf(job.terms, state.queues.find(job.terms.queue)?.setup?.settings.placement);
    if (policy !== 'leastLoaded' || hasRival(state, entry, job, worker)) continue;
    if (VALUES_LABEL in job.terms.workerLabels && !state.valueStore.record?.available) continue;
    // No job may fail here, because nothing would start the child jobs of its `onFailure` job after the last command.
    if (refusalOfTask(state, job.spec.task, job.spec.queue) !== undefined) continue;
    assign(state, entry, Object.assign({ jobId, jobRevision: job.revision }, proposed));
  }
}

/**
 * Whether another job that its queue allows to start is in the same queue or named limit, or could run on the same
 * worker. Only the planner can decide between the two. That also covers a job for which the worker is held.
 */
function hasRival(state: JobsState, entry: EntryContext, job: JobEntry, worker: WorkerDescription): boolean {
  for (const other of state.jobs.ready.classes()) {
    const isJobAlone = other.ready.size === 1 && other.ready.first()?.handle === job.handle;
    if (isJobAlone || state.queues.block(other.queue, entry.timeMs) !== undefined) continue;
    if (VALUES_LABEL in other.workerLabels && !state.valueStore.record?.available) continue;
    if (other.queue === job.terms.queue || workerFits(worker, other)) return true;
    if (state.queues.of(job).sharesLimitWith(other.queue)) return true;
  }
  return false;
}
