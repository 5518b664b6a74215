import { hasUniqueKey } from '@synod/jobs';
import type { AppliedEntry, AttemptReport, Command, CommandEnvelope, JobId, JobsView, SubmitJobs } from '@synod/jobs';
import type { JobChanges } from '../../kernel/state/job-changes.js';

export interface ReportUrgencyModules {
  readonly coordinatorId: string;
  readonly view: Pick<JobsView, 'readyCount' | 'prefetching'>;
  readonly jobChanges: Pick<JobChanges, 'isAwaited' | 'onWait'>;
  /** Sends the reports that are waiting for the next log entry. */
  readonly sendWaiting: () => void;
}

/**
 * How many recent lone jobs are remembered. The end of an older job is reported at once, which costs a log entry of its
 * own. That matters only for short jobs, and those finish while they are still remembered.
 */
export const MAX_LONE_JOBS = 256;

/**
 * Decides which reports of workers may wait for the next log entry (ADR 0069). Those are the starts of all attempts
 * and, while no job is ready, the successes of lone jobs that nobody is waiting for.
 *
 * A lone job was submitted by itself through this coordinator. A caller waits for a result where it has submitted the
 * job, so this coordinator can't tell whether the end of any other job is awaited.
 */
export class ReportUrgency {
  /** The newest lone jobs on whose end no other job depends, oldest first. */
  private readonly loneJobs = new Set<JobId>();
  private mayHaveWaitingEnd = false;
  private readonly awaitedCommands = new WeakSet<Command>();

  constructor(private readonly modules: ReportUrgencyModules) {
    modules.jobChanges.onWait(modules.sendWaiting);
  }

  /** Notes that a worker waits for the outcomes of this command's reports. */
  markAwaited(command: Command): void {
    this.awaitedCommands.add(command);
  }

  mayWait(command: Command): boolean {
    if (command.type !== 'reportAttempts' || this.modules.view.prefetching.isBeingRecalled(command.workerId))
      return false;
    if (command.reports.every(({ end }) => end === undefined)) return true;
    if (this.hasReadyJobs() || this.awaitedCommands.has(command)) return false;
    this.mayHaveWaitingEnd = true;
    return command.reports.every((report) => report.end === undefined || this.isUnawaitedSuccess(report));
  }

  applied(
    { replies, recalls }: Pick<AppliedEntry, 'replies' | 'recalls'>,
    envelopes: readonly Pick<CommandEnvelope, 'body' | 'origin'>[],
  ): void {
    if (recalls !== undefined || (this.mayHaveWaitingEnd && this.hasReadyJobs())) {
      this.mayHaveWaitingEnd = false;
      this.modules.sendWaiting();
    }
    envelopes.forEach(({ body, origin }, index) => {
      if (body.type !== 'submitJobs' || body.proposedWorker === undefined) return;
      if (origin.nodeId !== this.modules.coordinatorId || mayHoldUpOthers(body)) return;
      const reply = replies[index];
      if (reply?.type === 'jobsSubmitted') for (const jobId of reply.jobIds) this.remember(jobId);
    });
  }

  /** A ready job may need the capacity, or the place in its queue, that an end sets free. */
  private hasReadyJobs(): boolean {
    return this.modules.view.readyCount() > 0;
  }

  /** Any other outcome may lead to a retry, an on-failure job or an alert. */
  private isUnawaitedSuccess({ jobId, end }: AttemptReport): boolean {
    return end?.outcome === 'succeeded' && this.loneJobs.has(jobId) && !this.modules.jobChanges.isAwaited(jobId);
  }

  private remember(jobId: JobId): void {
    this.loneJobs.add(jobId);
    for (const oldest of this.loneJobs) {
      if (this.loneJobs.size <= MAX_LONE_JOBS) return;
      this.loneJobs.delete(oldest);
    }
  }
}

/** Whether a job that doesn't count as ready may be waiting for this job's key, or for its turn in a schedule. */
function mayHoldUpOthers({ specs, isRun }: SubmitJobs): boolean {
  return isRun === true || specs.some((spec) => spec.limitKey !== undefined || hasUniqueKey(spec));
}
