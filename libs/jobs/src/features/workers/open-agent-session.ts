import type { AttemptRef, CommandEnvelope, OpenAgentSession } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { noteWorkerBack } from '../../services/notifications/alerts.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { ACTIVE_SCHEDULING } from '../../model/tables/workers/worker-entry.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { refersTo } from '../../life-cycle/attempt-ref.js';
import { loseAbandonedAttempts, pendingLossOf } from './abandoned-attempts.js';
import { listStoppedHandlers } from './list-stopped-handlers.js';
import { setWorkerScheduling } from './set-worker-scheduling.js';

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
  if (state.workers.get(described.workerId)?.pod !== undefined) {
    return { type: 'refused', refusal: { code: 'workerIdTaken', workerId: described.workerId } };
  }
  const newest = state.workers.get(described.workerId)?.incarnation;
  if (newest !== undefined && described.incarnation < newest) {
    return { type: 'refused', refusal: { code: 'incarnationOutdated', newest } };
  }
  if (!finishClosing(state, entry, described.workerId)) {
    return { type: 'refused', refusal: { code: 'workerClosing', workerId: described.workerId } };
  }
  const known = state.workers.get(described.workerId);
  const isNew = known === undefined || described.incarnation > known.incarnation;
  if (known?.state === 'lost') noteWorkerBack(state, known.workerId);
  const worker = known ?? state.workers.add(described);
  if (isNew) {
    takeOver(state, worker, described.incarnation, command.held);
    // The alerts about lost attempts name the worker's earlier host, so the rest of its description changes afterwards.
    worker.describe({ ...worker.description, incarnation: described.incarnation });
    loseAbandonedAttempts(state, entry, worker.workerId, 'restarted');
  }
  const registeredAtMs = isNew ? entry.timeMs : worker.registeredAtMs;
  state.workers.goOnline(worker, described, origin.nodeId, registeredAtMs);
  listStoppedHandlers(state, entry, worker, command.stoppedHandlers ?? [], isNew);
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
  if (command.drainingReason !== undefined) {
    const draining = { scheduling: 'draining', evictAtMs: undefined, reason: command.drainingReason } as const;
    setWorkerScheduling(state, entry, { type: 'setWorkerScheduling', workerId, incarnation, ...draining });
  }
  entry.events.push({ type: 'workerChanged', workerId, incarnation, state: 'online' });
  return { type: 'agentSessionOpened' };
}

/**
 * An offline worker comes back only once all of its earlier attempts are lost. Returns whether they are. Each try
 * continues that work, because no sweep advances while the cluster is on hold.
 */
function finishClosing(state: JobsState, entry: EntryContext, workerId: string): boolean {
  const cause = pendingLossOf(state, workerId);
  if (cause === undefined || cause === 'restarted') return true;
  loseAbandonedAttempts(state, entry, workerId, cause);
  return pendingLossOf(state, workerId) === undefined;
}

/**
 * Hands the attempts that a restarted worker still holds over to its new process. Its other attempts are abandoned. An
 * attempt in `held` that is no longer active is ignored here; the coordinator separately tells the worker to stop it.
 */
function takeOver(state: JobsState, worker: WorkerEntry, incarnation: number, held: readonly AttemptRef[]): void {
  if (held.length === 0) return;
  const heldByJob = new Map<string, AttemptRef[]>();
  for (const ref of held) {
    const refs = heldByJob.get(ref.jobId);
    if (refs === undefined) heldByJob.set(ref.jobId, [ref]);
    else refs.push(ref);
  }
  for (const job of worker.activeJobs) {
    const attempt = job.activeAttempt as AttemptEntry;
    const isHeld = heldByJob.get(job.jobId)?.some((ref) => refersTo(ref, attempt)) ?? false;
    if (!isHeld || worker.hasRestartedWithout(job)) continue;
    attempt.workerIncarnation = incarnation;
    state.jobs.touch(job);
  }
}
