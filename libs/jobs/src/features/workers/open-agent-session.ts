import type { AttemptRef, CommandEnvelope, OpenAgentSession } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { noteWorkerBack } from '../notifications/alerts.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { ACTIVE_SCHEDULING } from '../../model/tables/workers/worker-entry.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { loseAttemptsOf } from '../../life-cycle/transitions.js';
import { refersTo } from '../../life-cycle/attempt-ref.js';

/**
 * Brings a new or reconnecting worker online. If the worker has restarted, it keeps only the attempts that it says it
 * still has.
 */
export function openAgentSession(
  state: JobsState,
  entry: EntryContext,
  command: OpenAgentSession,
  { origin }: CommandEnvelope,
): StoredReply {
  const described = command.worker;
  const known = state.workers.get(described.workerId);
  if (known !== undefined && described.incarnation < known.incarnation) {
    return { type: 'refused', refusal: { code: 'incarnationOutdated', newest: known.incarnation } };
  }
  const isNew = known === undefined || described.incarnation > known.incarnation;
  if (known?.state === 'lost') noteWorkerBack(state, known.workerId);
  const worker = known ?? state.workers.add(described);
  if (isNew) takeOver(state, entry, worker, described.incarnation, command.held);
  const registeredAtMs = isNew ? entry.timeMs : worker.registeredAtMs;
  state.workers.goOnline(worker, described, origin.nodeId, registeredAtMs);
  const { workerId, incarnation } = worker;
  const scheduledBy = worker.scheduled.incarnation;
  if (scheduledBy !== undefined && scheduledBy < incarnation) {
    // The worker's previous process had asked to be drained so that it could shut down. That request ends with the
    // restart, so make the worker active again.
    state.workers.schedule(worker, ACTIVE_SCHEDULING);
    entry.events.push({
      type: 'workerSchedulingChanged',
      workerId,
      scheduling: 'active',
      evictAtMs: undefined,
      reason: '',
    });
  }
  entry.events.push({ type: 'workerChanged', workerId, incarnation, state: 'online' });
  return { type: 'agentSessionOpened' };
}

/**
 * Handles a worker's restart. `held` lists the attempts that the worker still has. Those continue under its new
 * process, and its other active attempts are marked as lost. An attempt in `held` that is no longer active is ignored
 * here; the coordinator separately tells the worker to stop it.
 */
function takeOver(
  state: JobsState,
  entry: EntryContext,
  worker: WorkerEntry,
  incarnation: number,
  held: readonly AttemptRef[],
): void {
  const heldByJob = new Map<string, AttemptRef[]>();
  for (const ref of held) {
    const refs = heldByJob.get(ref.jobId);
    if (refs === undefined) heldByJob.set(ref.jobId, [ref]);
    else refs.push(ref);
  }
  const isHeld = (job: JobEntry, attempt: AttemptEntry): boolean =>
    heldByJob.get(job.jobId)?.some((ref) => refersTo(ref, attempt)) ?? false;

  const message = `worker ${worker.workerId} restarted and no longer holds the attempt`;
  loseAttemptsOf(state, entry, worker, message, (job, attempt) => !isHeld(job, attempt));
  for (const job of worker.activeJobs) {
    (job.activeAttempt as AttemptEntry).workerIncarnation = incarnation;
    state.jobs.touch(job);
  }
}
