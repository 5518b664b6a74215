import type { AssignJobs, ProposedAssignment } from '../../model/commands/commands.js';
import type { AssignmentRefusal, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import { SIZE_BOUNDS_LEVEL } from '../../model/records/feature-levels.js';
import { cancelAheadOfSweep } from '../durable-steps/calls/cancel-called-jobs.js';
import { breaksIsolation } from '../../services/placement/isolation.js';
import { prefetchLimit } from '../../services/placement/prefetch.js';
import { mayPrefetch } from '../../services/placement/prefetch-order.js';
import { specToPlace } from '../../model/records/journals/journal-needs.js';
import { hasResources } from '../../model/records/workers/resources.js';
import type { JobsState } from '../../model/jobs-state.js';
import { reserveForHosts } from '../pods/reserve-for-hosts.js';
import { workerFits } from '../../services/placement/worker-fit.js';
import { refusalOfTask, unavailableSecretText } from '../../services/secrets/grants.js';
import { acceptsEarlierPlan } from '../unique-jobs/duplicates.js';
import { blockOnFullStep } from '../workflows/item-places.js';
import { handlersInTheWay } from '../../life-cycle/stopped-handlers.js';
import { failJob } from '../../life-cycle/finish-job.js';
import { assignJob, blockOnStoppedHandlers } from '../../life-cycle/start-attempt.js';
import { isCleaningUp } from '../../model/records/jobs/phase.js';

/** Applies each proposed assignment that is still valid, and refuses the others individually. */
export function assignJobs(state: JobsState, entry: EntryContext, command: AssignJobs): StoredReply {
  const refusals = command.assignments.map((proposed) => assign(state, entry, proposed));
  return { type: 'jobsAssigned', refusals };
}

/** Assigns one job, or returns why the proposal is refused. A job that can't have its named secrets fails instead. */
export function assign(
  state: JobsState,
  entry: EntryContext,
  proposed: ProposedAssignment,
): AssignmentRefusal | undefined {
  const job = state.jobs.find(proposed.jobId);
  if (job === undefined) return 'jobUnknown';
  entry.subject = job;
  if (job.state !== 'ready' || (job.revision !== proposed.jobRevision && !acceptsEarlierPlan(job))) return 'jobChanged';
  if (state.featureLevel >= SIZE_BOUNDS_LEVEL && state.parents.willCancel(job) && !isCleaningUp(job))
    return 'jobChanged';
  if (state.parents.mayMove(job)) return 'jobChanged';
  if (cancelAheadOfSweep(state, entry, job)) return 'jobChanged';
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
  if (worker.description.launcher !== undefined && reserveForHosts(state, job)) return 'jobChanged';
  if (!workerFits(worker.description, specToPlace(job))) return 'workerUnfit';
  const hasStoppedHandlers = state.workers.stoppedHandlers.size > 0;
  const inTheWay = hasStoppedHandlers ? handlersInTheWay(state, job.jobId) : undefined;
  if (inTheWay?.awaited || inTheWay?.own.some(({ workerId }) => workerId === worker.workerId)) return 'jobChanged';
  const mayMeetSuspect = job.lostAttempts > 0 || !state.workers.suspects.isEmpty;
  if (mayMeetSuspect && breaksIsolation(state, job, worker)) return 'workerFull';
  const { capacity } = worker.description;
  const isFull = worker.activeJobs.size + worker.attemptsInPods >= capacity;
  if (isFull && !(proposed.prefetch && mayPrefetch(state, job, worker) && !worker.description.launcher))
    return 'workerFull';
  if (isFull && worker.activeJobs.size >= capacity + prefetchLimit(worker.description)) return 'workerFull';
  if (!hasResources(worker.description.labels, job.spec.resources, worker.held)) return 'workerFull';
  const withoutSecret = refusalOfTask(state, job.spec.task, job.spec.queue);
  if (withoutSecret !== undefined) {
    failJob(state, entry, job, unavailableSecretText(withoutSecret));
    return 'jobChanged';
  }
  // The job may have become ready before the handler was listed, or by a retry.
  if (hasStoppedHandlers && blockOnStoppedHandlers(state, entry, job)) return 'jobChanged';
  if (blockOnFullStep(state, entry, job)) return 'jobChanged';
  assignJob(state, entry, job, worker, proposed.choice);
  return undefined;
}
