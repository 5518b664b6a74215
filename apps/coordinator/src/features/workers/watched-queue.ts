// A worker that names a watched queue gets, in its session, what it would otherwise read before each attempt. See ADR 0094.
import { START_UNKNOWN } from '@synod/jobs';
import type { ActiveAttempt, AppliedEntry, JobRecord, JobsView } from '@synod/jobs';
import type { WireAssignmentInput } from '@synod/wire';

/** Adds fields to an assignment just before it is sent. */
export type Annotate = (wire: WireAssignmentInput, active: ActiveAttempt) => void;

export function annotatorFor(queue: string, view: Pick<JobsView, 'job' | 'uniqueKeyHolder'>): Annotate {
  return (wire, { jobId, attempt, spec: { uniqueKey } }) => {
    if (uniqueKey !== undefined && view.uniqueKeyHolder({ queue, uniqueKey }) === undefined) wire.keyIsFree = true;
    const job = attempt > 1 ? view.job(jobId) : undefined;
    if (job !== undefined && wasOnlyDeferred(job)) wire.wasOnlyDeferred = true;
  };
}

function wasOnlyDeferred(job: JobRecord): boolean {
  const { lostAttempts, drainedAttempts, failedAttempts = 0, retriedAtMs, attempts } = job;
  if (attempts[0]?.end?.errorType === START_UNKNOWN) return false;
  return lostAttempts + drainedAttempts + failedAttempts === 0 && retriedAtMs === undefined;
}

interface Session {
  readonly watchedQueue: string | undefined;
  keysTaken(keys: readonly string[]): void;
}

/** Groups sessions by the queues that they watch. */
export class QueueWatchers {
  private readonly byQueue = new Map<string, Set<Session>>();

  add(session: Session): void {
    const queue = session.watchedQueue;
    if (queue !== undefined) this.byQueue.set(queue, (this.byQueue.get(queue) ?? new Set<Session>()).add(session));
  }

  remove(session: Session): void {
    const queue = session.watchedQueue;
    if (queue === undefined) return;
    const sessions = this.byQueue.get(queue);
    sessions?.delete(session);
    if (sessions?.size === 0) this.byQueue.delete(queue);
  }

  /** Sends each session the unique keys of the jobs that a log entry has submitted to its queue. */
  applied({ events, eventQueues = [] }: AppliedEntry, view: Pick<JobsView, 'job'>): void {
    for (const [queue, sessions] of this.byQueue) {
      const keys: string[] = [];
      for (const [index, event] of events.entries()) {
        if (event.type !== 'jobSubmitted' || eventQueues[index] !== queue) continue;
        const key = view.job(event.jobId)?.spec.uniqueKey;
        if (key !== undefined) keys.push(key);
      }
      if (keys.length > 0) for (const session of sessions) session.keysTaken(keys);
    }
  }
}
