import { fencingTokenToString } from '@synod/contracts';
import type { AttemptReport, JobEvent, JobId } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand } from '../observed-entry.js';
import type { JobModel } from './job-model.js';

interface Failures {
  /** The job's failed attempts since its submission or its last manual retry. */
  total: number;
  /** Those that surely count against its tries. A durable step, a new payload, a restart and a poll begin a new count. */
  counted: number;
  /** The number of tries that applied to the last attempt if that has failed, and otherwise Infinity. */
  maxAttempts: number;
}

/** Checks that a job gets no more tries than its policy allows, and that only failures use them up. */
export class TriesChecker implements LogChecker {
  private readonly failures = new Map<JobId, Failures>();

  constructor(private readonly jobs: JobModel) {}

  learnCommand({ body, reply }: ObservedCommand): void {
    if (reply.type === 'refused') return;
    if (body.type === 'changeJob' && body.correction !== undefined) this.failuresOf(body.jobId).counted = 0;
    if (body.type === 'writeJournal') for (const { jobId } of body.writes) this.failuresOf(jobId).counted = 0;
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    if (event.type === 'jobFinished') this.failures.delete(event.jobId);
    if (event.type === 'attemptFinished') this.endAttempt(event, moment);
    if (event.type !== 'jobRetried') return;
    const { total, counted, maxAttempts } = this.failuresOf(event.jobId);
    const detail = () => `${JSON.stringify(event)} after ${total} failures`;
    expectThat(counted < maxAttempts, 'no job fails more often than it may', detail);
    expectThat(event.failedAttempts <= total, 'only a failure uses up a try', detail);
  }

  private endAttempt(event: EventOf<'attemptFinished'>, moment: Moment): void {
    const { jobId, end } = event;
    const { spec, isCancelled } = this.jobs.get(jobId);
    const report = reportOf(event, moment);
    const failures = this.failuresOf(jobId);
    const hasFailed = end.outcome === 'failed' || end.outcome === 'timedOut';
    failures.maxAttempts = Infinity;
    if (hasFailed) failures.total += 1;
    if (spec === undefined) return;
    if (hasFailed && !isCancelled) {
      failures.counted += 1;
      failures.maxAttempts = (spec.retry ?? report?.retryAdvice?.defaultPolicy)?.maxAttempts ?? 1;
    } else if (end.outcome !== 'lost' && (spec.task.kind === 'handler' || spec.poll !== undefined)) {
      failures.counted = 0;
    }
    const isRefusedSnooze = end.errorType === 'SnoozeRefused' && report?.end?.snoozeMs !== undefined;
    const isLimited = spec.mode === 'atMostOnce' || spec.task.kind === 'http';
    expectThat(!isRefusedSnooze || isLimited, 'a job that may snooze does', jobId);
  }

  private failuresOf(jobId: JobId): Failures {
    const failures = this.failures.get(jobId) ?? { total: 0, counted: 0, maxAttempts: Infinity };
    this.failures.set(jobId, failures);
    return failures;
  }
}

/** Returns the worker's report that has ended an attempt. It is undefined if the cluster has ended the attempt. */
export function reportOf({ fencingToken }: EventOf<'attemptFinished'>, { command }: Moment): AttemptReport | undefined {
  if (command?.body.type !== 'reportAttempts' || command.reply.type !== 'attemptsReported') return undefined;
  const { outcomes } = command.reply;
  const token = fencingTokenToString(fencingToken);
  return command.body.reports.find(
    (report, index) =>
      outcomes[index] === 'applied' && report.end !== undefined && fencingTokenToString(report.fencingToken) === token,
  );
}
