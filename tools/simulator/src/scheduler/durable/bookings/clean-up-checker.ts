import type { JobEvent } from '@synod/jobs';
import { expectThat } from '../../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../../workload.js';
import { Deadlines } from '../deadlines.js';
import { featuresOf } from '../handler-workers.js';

const RULES = {
  deadline: 'a clean-up ends by its deadline, or when it is forced to',
  oldWorker: 'a worker without journalsV2 never gets a job that may clean up',
  failure: 'an attempt of a booking fails only with StepFailed',
} as const;

interface UnfinishedJob {
  hasActiveAttempt: boolean;
  /** The latest time at which the clean-up must end. Undefined until the job is cancelled. */
  deadlineMs?: number;
  /** The earliest time at which the clean-up may have begun to wait for a worker. Waiting extends its deadline. */
  heldSinceMs?: number | undefined;
  /** Whether the deadline's timer or a forced cancellation has stopped the clean-up. */
  isTerminated?: boolean;
}

/**
 * Checks from commands and events that clean-ups end in time. An attempt that is active at the deadline may last until
 * its worker hears of that, or is declared lost. If it is never stopped, the run doesn't end.
 */
export class CleanUpChecker {
  readonly jobIds = new Set<string>();
  private readonly unfinished = new Map<string, UnfinishedJob>();
  private readonly ends = new Deadlines(RULES.deadline);

  constructor(private readonly count: CountEvent) {}

  isUnfinished(jobId: string): boolean {
    return this.unfinished.has(jobId);
  }

  learn(entry: LearnedEntry): void {
    for (const event of entry.events) if ('jobId' in event) this.follow(event, entry);
    this.learnForcedCancellations(entry);
    for (const [jobId, { hasActiveAttempt, heldSinceMs, deadlineMs = Infinity }] of this.unfinished) {
      if (!hasActiveAttempt && heldSinceMs === undefined && entry.timeMs >= deadlineMs)
        this.ends.add(jobId, entry.slot);
    }
    this.ends.check(entry.slot);
  }

  private follow(event: Extract<JobEvent, { jobId: string }>, entry: LearnedEntry): void {
    const { specOf, earliestMs, timeMs, slot } = entry;
    const { jobId } = event;
    const { cleanUpTimeoutMs } = specOf(jobId);
    if (cleanUpTimeoutMs === undefined) return;
    if (event.type === 'jobSubmitted' || event.type === 'jobReopened') {
      this.jobIds.add(jobId);
      this.unfinished.set(jobId, { hasActiveAttempt: false });
    }
    const job = this.unfinished.get(jobId);
    if (job === undefined) return;
    switch (event.type) {
      case 'cancelRequested':
        if (job.deadlineMs === undefined) job.heldSinceMs = earliestMs;
        job.deadlineMs ??= timeMs + cleanUpTimeoutMs;
        if (event.terminate) {
          job.isTerminated = true;
          this.ends.remove(jobId);
        }
        return;
      case 'jobReady':
      case 'jobRetried':
        if (earliestMs < (job.deadlineMs ?? 0)) job.heldSinceMs ??= earliestMs;
        return;
      case 'attemptAssigned':
        if (job.deadlineMs !== undefined) job.deadlineMs += timeMs - (job.heldSinceMs ?? timeMs);
        job.heldSinceMs = undefined;
        expectThat(featuresOf(event.workerId).includes('journalsV2'), RULES.oldWorker, `${jobId} at ${event.workerId}`);
        expectThat(!job.isTerminated, RULES.deadline, `${jobId} got another attempt`);
        // An assignment may overtake the command that fires the deadline's timer, which must then stop it soon.
        if (earliestMs >= (job.deadlineMs ?? Infinity)) this.ends.add(jobId, slot);
        job.hasActiveAttempt = true;
        return;
      case 'attemptFinished': {
        const { outcome, errorType, message } = event.end;
        const isExpected = outcome !== 'failed' || errorType === 'StepFailed';
        expectThat(isExpected, RULES.failure, `${jobId}: ${errorType} ${message}`);
        job.hasActiveAttempt = false;
        return;
      }
      case 'jobWaits':
        if (event.reason === 'backOff') job.heldSinceMs = undefined;
        if (event.reason === 'stepBackOff') this.count('suspended stepBackOff');
        return;
      case 'jobFinished':
        this.unfinished.delete(jobId);
        this.ends.remove(jobId);
        return;
      default:
        return;
    }
  }

  private learnForcedCancellations({ envelopes, replies, isNew, timeMs }: LearnedEntry): void {
    for (const [index, { body }] of envelopes.entries()) {
      if (!isNew[index] || replies[index]?.type === 'refused' || body.type !== 'cancelJob' || !body.force) continue;
      const job = this.unfinished.get(body.jobId);
      if (job?.deadlineMs === undefined) continue;
      job.deadlineMs = Math.min(job.deadlineMs, timeMs);
      job.heldSinceMs = undefined;
    }
  }
}
