import { assignmentsOf } from '@synod/jobs';
import type { LogChecker } from '../checkers/log-checker.js';
import type { ObservedCommand, ObservedEntry } from '../checkers/observed-entry.js';
import type { CountEvent } from '../common/counts.js';

/** Counts what the coordinators have proposed by themselves. It checks nothing. */
export class LeaderSituations implements LogChecker {
  /** The coordinator that has each worker's session. */
  private readonly sessions = new Map<string, string>();

  constructor(private readonly count: CountEvent) {}

  learnCommand({ body, reply, origin }: ObservedCommand, { events }: ObservedEntry): void {
    const isAssigned = (jobId: string | undefined) =>
      events.some((event) => event.type === 'attemptAssigned' && event.jobId === jobId);
    if (body.type === 'submitJobs' && body.proposedWorker !== undefined) {
      const isUsed = reply.type === 'jobsSubmitted' && !reply.replayed && isAssigned(reply.jobIds[0]);
      this.count(isUsed ? 'jobAssignedOnSubmission' : 'proposedWorkerNotUsed');
    }
    if (body.type === 'reportAttempts' && isAssigned(body.refill?.assignments[0]?.jobId)) this.count('slotRefilled');
    if (assignmentsOf(body).some(({ prefetch }) => prefetch)) this.count('prefetchProposed');
    if (body.type !== 'openAgentSession' || reply.type !== 'agentSessionOpened') return;
    const { workerId } = body.worker;
    if ((this.sessions.get(workerId) ?? origin.nodeId) !== origin.nodeId) this.count('sessionMoved');
    this.sessions.set(workerId, origin.nodeId);
  }
}
