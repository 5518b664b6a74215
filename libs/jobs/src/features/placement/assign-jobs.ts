import type { AssignJobs, ProposedAssignment } from '../../state-machine/commands.js';
import type { AssignmentRefusal, StoredReply } from '../../state-machine/replies.js';
import type { EntryContext } from '../../state-machine/entry-context.js';
import { SIZE_BOUNDS_LEVEL } from '../../state-machine/feature-levels.js';
import { mayPrefetch, prefetchLimit } from './prefetch.js';
import { hasResources } from './resources.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import { assignJob } from '../jobs/transitions.js';
import { workerFits } from './worker-fit.js';
import { acceptsEarlierPlan } from '../unique-jobs/duplicates.js';

/** Applies each proposed assignment that is still valid, and refuses the others individually. */
export function assignJobs(state: JobsState, entry: EntryContext, command: AssignJobs): StoredReply {
  const refusals = command.assignments.map((proposed) => assign(state, entry, proposed));
  return { type: 'jobsAssigned', refusals };
}

function assign(state: JobsState, entry: EntryContext, proposed: ProposedAssignment): AssignmentRefusal | undefined {
  const job = state.jobs.find(proposed.jobId);
  if (job === undefined) return 'jobUnknown';
  entry.subject = job;
  if (job.state !== 'ready' || (job.revision !== proposed.jobRevision && !acceptsEarlierPlan(job))) return 'jobChanged';
  if (state.featureLevel >= SIZE_BOUNDS_LEVEL && state.parents.willCancel(job)) return 'jobChanged';
  const expiryMs = job.expiryMs;
  if (expiryMs !== undefined && expiryMs <= entry.timeMs) return 'jobExpired';
  if (state.queues.isParked(job)) return 'keyFull';
  const block = state.queues.block(job.terms.queue, entry.timeMs);
  if (block !== undefined) return block;
  const worker = state.workers.get(proposed.workerId);
  if (worker === undefined || worker.state !== 'online' || worker.incarnation !== proposed.workerIncarnation) {
    return 'workerGone';
  }
  if (worker.scheduled.scheduling !== 'active') return 'workerNotActive';
  if (!workerFits(worker.description, job.spec)) return 'workerUnfit';
  const { capacity } = worker.description;
  const isFull = worker.activeJobs.size >= capacity;
  if (isFull && !(proposed.prefetch && mayPrefetch(state, job))) return 'workerFull';
  if (isFull && worker.activeJobs.size >= capacity + prefetchLimit(worker.description)) return 'workerFull';
  if (!hasResources(worker.description.labels, job.spec.resources, worker.held)) return 'workerFull';
  assignJob(state, entry, job, worker, proposed.choice);
  return undefined;
}
