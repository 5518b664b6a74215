import type { AttemptEnd, JobEvent, JobId, JobSpec } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand } from '../observed-entry.js';
import type { JobModel } from './job-model.js';
import { reportOf } from './tries.js';

const RULES = {
  notYet: 'a poll goes on after "not yet" until its timeout, and only then',
  timeout: 'a poll ends with the first "not yet" after its timeout, and has a check by then',
  pause: 'a poll pauses for its interval, or until its deadline',
  retries: '"not yet" uses no retry, and starts the counts of failed and lost attempts again',
} as const;

interface Poll {
  readonly policy: NonNullable<JobSpec['poll']>;
  /** When the latest check was assigned. */
  assignedAtMs: number;
  deadlineMs: number | undefined;
  isBetweenChecks: boolean;
  failuresInARow: number;
  lossesInARow: number;
  /** What the end of the last attempt demands of the job. */
  must: 'goOn' | 'fail' | undefined;
}

/** Checks every command that polls against "Polling" in docs/reference/workflows.md. */
export class PollChecker implements LogChecker {
  private readonly polls = new Map<JobId, Poll>();
  /** The polls that have met a reset of the time, or an unusual report. They are not checked further. */
  private readonly unchecked = new Set<JobId>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply, rewoundMs }: ObservedCommand): void {
    if (rewoundMs > 0) for (const jobId of this.polls.keys()) this.stopChecking(jobId);
    if (body.type === 'retryJob' && reply.type !== 'refused' && this.polls.get(body.jobId)?.isBetweenChecks) {
      this.count('pollCheckedAtOnce');
    }
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    if (event.type === 'attemptAssigned') return this.beginCheck(event, moment.timeMs);
    const poll = 'jobId' in event ? this.polls.get(event.jobId) : undefined;
    if (poll === undefined) return;
    switch (event.type) {
      case 'attemptFinished':
        return this.endCheck(poll, event, moment);
      case 'jobRetried': {
        const isRight = event.failedAttempts <= poll.failuresInARow && event.lostAttempts <= poll.lossesInARow;
        return expectThat(isRight, RULES.retries, () => JSON.stringify(event));
      }
      case 'cancelRequested':
        if (poll.isBetweenChecks) this.count('pollCancelledBetweenChecks');
        return;
      case 'jobFinished':
        return this.endPoll(poll, event);
      default:
        return;
    }
  }

  private stopChecking(jobId: JobId): void {
    this.polls.delete(jobId);
    this.unchecked.add(jobId);
  }

  private beginCheck({ jobId }: EventOf<'attemptAssigned'>, timeMs: number): void {
    const { spec } = this.jobs.get(jobId);
    const poll = this.polls.get(jobId);
    if (spec?.poll === undefined || spec.task.kind !== 'exec' || this.unchecked.has(jobId)) {
      this.polls.delete(jobId);
    } else if (poll === undefined) {
      const counts = { failuresInARow: 0, lossesInARow: 0, isBetweenChecks: false };
      this.polls.set(jobId, {
        policy: spec.poll,
        assignedAtMs: timeMs,
        deadlineMs: undefined,
        must: undefined,
        ...counts,
      });
    } else {
      expectThat(poll.must !== 'fail', RULES.timeout, `${jobId} was assigned again`);
      poll.assignedAtMs = timeMs;
      poll.isBetweenChecks = false;
      poll.must = undefined;
    }
  }

  private endCheck(poll: Poll, event: EventOf<'attemptFinished'>, moment: Moment): void {
    const { jobId, end } = event;
    const { spec, isCancelled } = this.jobs.get(jobId);
    const report = reportOf(event, moment);
    const reported = report?.end;
    const notYet = poll.policy.notYet.length > 0 ? poll.policy.notYet : [1];
    if (isCancelled) return;
    if (reported !== undefined && !isPlain(reported)) return this.stopChecking(jobId);
    if (reported?.outcome === 'failed' && notYet.includes(reported.exitCode ?? 0)) {
      return this.checkNotYet(poll, event, moment.timeMs);
    }
    const isTakenForNotYet = end.outcome === 'snoozed' || end.errorType === 'PollTimedOut';
    expectThat(!isTakenForNotYet, RULES.notYet, () => `${jobId} is ${end.outcome} after ${JSON.stringify(reported)}`);
    if (end.outcome === 'lost') {
      poll.lossesInARow += 1;
      if (poll.deadlineMs !== undefined) this.count('pollLostACheck');
    } else if (end.outcome === 'failed' || end.outcome === 'timedOut') {
      poll.failuresInARow += 1;
      const { maxAttempts = 1, notRetriedExitCodes = [], notRetriedErrors = [] } = spec?.retry ?? {};
      const mayBeFinal = report?.retryAdvice?.isFinal || notRetriedExitCodes.length + notRetriedErrors.length > 0;
      if (poll.failuresInARow < maxAttempts && !mayBeFinal) poll.must = 'goOn';
      if (poll.must === 'goOn' && poll.deadlineMs !== undefined) this.count('pollRetriedAfterNotYet');
    }
  }

  private checkNotYet(poll: Poll, { jobId, end }: EventOf<'attemptFinished'>, timeMs: number): void {
    const { policy } = poll;
    poll.deadlineMs ??= poll.assignedAtMs + policy.timeoutMs;
    const leftMs = poll.deadlineMs - timeMs;
    const detail = () => `${jobId} has ${leftMs} ms left, and ends with ${JSON.stringify(end)}`;
    if (leftMs <= 0) {
      expectThat(end.outcome === 'timedOut' && end.errorType === 'PollTimedOut', RULES.timeout, detail);
    } else {
      expectThat(end.outcome === 'snoozed', RULES.notYet, detail);
      expectThat(end.snoozeMs === Math.min(policy.everyMs, leftMs), RULES.pause, detail);
    }
    poll.must = leftMs <= 0 ? 'fail' : 'goOn';
    poll.isBetweenChecks = leftMs > 0;
    poll.failuresInARow = 0;
    poll.lossesInARow = 0;
  }

  private endPoll(poll: Poll, { jobId, state }: EventOf<'jobFinished'>): void {
    this.polls.delete(jobId);
    // A job can expire if none of its attempts has started. StartTimeChecker verifies that condition.
    const mayEnd = this.jobs.get(jobId).isCancelled || state === 'expired';
    expectThat(poll.must !== 'goOn' || mayEnd, RULES.retries, `${jobId} is ${state}`);
    expectThat(poll.must !== 'fail' || state === 'failed', RULES.timeout, `${jobId} is ${state}`);
    if (poll.must === 'fail') this.count('pollTimedOut');
    if (state === 'succeeded' && poll.deadlineMs !== undefined) this.count('pollSucceededAfterNotYet');
  }
}

/** Whether an end asks for nothing special. The cluster may record any other end differently than it was reported. */
function isPlain({ outcome, exitCode, snoozeMs, restarted, suspendedOn, waitsForValueStore }: AttemptEnd): boolean {
  return (
    (snoozeMs ?? restarted ?? suspendedOn ?? waitsForValueStore) === undefined && (outcome !== 'succeeded' || !exitCode)
  );
}
