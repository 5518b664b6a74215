import { fencingTokenToString } from '@synod/contracts';
import type { AttemptReport, JobEvent, JobSpec } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { JobProcess } from '../../scheduler/workers/process-table.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';

const RULES = {
  notYet: 'a poll goes on after "not yet" until its timeout, and only then',
  timeout: 'a poll ends with the first "not yet" after its timeout, and has a check by then',
  pause: 'a poll holds no worker between its checks',
  retries: '"not yet" uses no retry, and starts the counts of failed and lost attempts again',
} as const;

/** An event's time is known only to lie within the times of its log entry. */
interface TimeRange {
  readonly earliestMs: number;
  readonly timeMs: number;
}

interface Poll {
  readonly policy: NonNullable<JobSpec['poll']>;
  /** When the latest check was assigned. */
  readonly assigned: TimeRange;
  deadline: TimeRange | undefined;
  /** The processes that have started since that assignment, by fencing token. */
  readonly processes: Map<string, JobProcess>;
  /** When the next check is due. Undefined unless the job is between two checks. */
  nextCheckMs: number | undefined;
  /** Whether a user has changed the job since its latest check, which may have given it a new delay. */
  isRescheduled: boolean;
  failuresInARow: number;
  lossesInARow: number;
  /** What the end of the last attempt demands of the job. */
  must: 'goOn' | 'fail' | undefined;
  isCancelled: boolean;
}

/** Checks every command that polls against "Polling" in docs/reference/workflows.md. */
export class PollChecker {
  private readonly polls = new Map<string, Poll>();
  /** The ends of attempts that workers have reported in this entry, by fencing token. */
  private readonly reports = new Map<string, AttemptReport>();

  constructor(private readonly count: CountEvent) {}

  beginEntry({ envelopes, replies, isNew }: LearnedEntry): void {
    this.reports.clear();
    for (const [index, { body }] of envelopes.entries()) {
      const reply = replies[index];
      if (!isNew[index] || body.type !== 'reportAttempts' || reply?.type !== 'attemptsReported') continue;
      for (const [at, report] of body.reports.entries()) {
        if (reply.outcomes[at] !== 'applied' || report.end === undefined) continue;
        this.reports.set(fencingTokenToString(report.fencingToken), report);
      }
    }
  }

  processStarted(process: JobProcess): void {
    const poll = this.polls.get(process.jobId);
    if (poll !== undefined) poll.processes.set(process.fencingToken, process);
  }

  follow(event: JobEvent, entry: LearnedEntry): void {
    if (event.type === 'attemptAssigned') return this.beginCheck(event.jobId, entry);
    const poll = 'jobId' in event ? this.polls.get(event.jobId) : undefined;
    if (poll === undefined) return;
    switch (event.type) {
      case 'attemptFinished':
        return this.endCheck(poll, event, entry);
      case 'jobWaits':
        return checkPause(poll, event, entry);
      case 'jobChanged':
        poll.isRescheduled = true;
        return;
      case 'jobReady':
        return this.endPause(poll, event.jobId, entry);
      case 'jobRetried':
        if (event.failedAttempts <= poll.failuresInARow && event.lostAttempts <= poll.lossesInARow) return;
        throw new Violation(RULES.retries, JSON.stringify(event));
      case 'cancelRequested':
        poll.isCancelled = true;
        if (poll.nextCheckMs !== undefined) this.count('pollCancelledBetweenChecks');
        return;
      case 'jobFinished':
        return this.endPoll(poll, event);
      default:
        return;
    }
  }

  private beginCheck(jobId: string, { earliestMs, timeMs, specOf }: LearnedEntry): void {
    const { poll: policy } = specOf(jobId);
    if (policy === undefined) {
      // A duplicate may have replaced a unique job that polled.
      this.polls.delete(jobId);
      return;
    }
    const earlier = this.polls.get(jobId);
    if (earlier?.nextCheckMs !== undefined) throw new Violation(RULES.pause, `${jobId} was assigned while it waited`);
    if (earlier?.must === 'fail') throw new Violation(RULES.timeout, `${jobId} was assigned again`);
    this.polls.set(jobId, {
      policy,
      assigned: { earliestMs, timeMs },
      deadline: earlier?.deadline,
      processes: new Map(),
      nextCheckMs: undefined,
      isRescheduled: false,
      failuresInARow: earlier?.failuresInARow ?? 0,
      lossesInARow: earlier?.lossesInARow ?? 0,
      must: undefined,
      isCancelled: false,
    });
  }

  private endCheck(poll: Poll, event: Extract<JobEvent, { type: 'attemptFinished' }>, entry: LearnedEntry): void {
    const { jobId, end } = event;
    const token = fencingTokenToString(event.fencingToken);
    const report = this.reports.get(token);
    const notYet = poll.policy.notYet.length > 0 ? poll.policy.notYet : [1];
    if (report?.end?.outcome === 'failed' && notYet.includes(report.end.exitCode ?? 0)) {
      if (poll.processes.get(token)?.end === undefined) throw new Violation(RULES.pause, `${jobId} still runs`);
      if (!poll.isCancelled) this.checkNotYet(poll, event, entry);
    } else if (end.outcome === 'snoozed' || end.errorType === 'PollTimedOut') {
      throw new Violation(RULES.notYet, `${jobId} is ${end.outcome} after ${JSON.stringify(report?.end)}`);
    } else if (end.outcome === 'lost') {
      poll.lossesInARow += 1;
      if (poll.deadline !== undefined) this.count('pollLostACheck');
    } else if (end.outcome === 'failed') {
      poll.failuresInARow += 1;
      const hasRetry = poll.failuresInARow < (entry.specOf(jobId).retry?.maxAttempts ?? 1);
      if (hasRetry && !report?.retryAdvice?.isFinal) poll.must = 'goOn';
      if (poll.must === 'goOn' && poll.deadline !== undefined) this.count('pollRetriedAfterNotYet');
    }
  }

  private checkNotYet(
    poll: Poll,
    { jobId, end }: Extract<JobEvent, { type: 'attemptFinished' }>,
    now: TimeRange,
  ): void {
    const { assigned, policy } = poll;
    poll.deadline ??= {
      earliestMs: assigned.earliestMs + policy.timeoutMs,
      timeMs: assigned.timeMs + policy.timeoutMs,
    };
    const { deadline } = poll;
    const detail = `${jobId} is ${end.outcome} at ${now.timeMs}, with the deadline ${deadline.timeMs}`;
    const hasGivenUp = end.outcome === 'timedOut' && end.errorType === 'PollTimedOut';
    if (!hasGivenUp && now.earliestMs >= deadline.timeMs) throw new Violation(RULES.timeout, detail);
    if (hasGivenUp ? now.timeMs < deadline.earliestMs : end.outcome !== 'snoozed')
      throw new Violation(RULES.notYet, detail);
    poll.must = hasGivenUp ? 'fail' : 'goOn';
    poll.failuresInARow = 0;
    poll.lossesInARow = 0;
  }

  private endPause(poll: Poll, jobId: string, { timeMs, envelopes }: LearnedEntry): void {
    const { nextCheckMs = 0, isRescheduled } = poll;
    poll.nextCheckMs = undefined;
    if (timeMs >= nextCheckMs || isRescheduled) return;
    if (!envelopes.some(({ body }) => body.type === 'retryJob'))
      throw new Violation(RULES.pause, `${jobId} woke early`);
    this.count('pollCheckedAtOnce');
  }

  private endPoll(poll: Poll, { jobId, state }: Extract<JobEvent, { type: 'jobFinished' }>): void {
    this.polls.delete(jobId);
    if (poll.must === 'goOn' && !poll.isCancelled) throw new Violation(RULES.retries, `${jobId} is ${state}`);
    if (poll.must === 'fail' && state !== 'failed') throw new Violation(RULES.timeout, `${jobId} is ${state}`);
    if (poll.must === 'fail') this.count('pollTimedOut');
    if (state === 'succeeded' && poll.deadline !== undefined) this.count('pollSucceededAfterNotYet');
  }
}

/** The pause after "not yet" lasts for the poll's interval, or until its deadline if that comes first. */
function checkPause(poll: Poll, event: Extract<JobEvent, { type: 'jobWaits' }>, now: TimeRange): void {
  const { policy, deadline, isRescheduled } = poll;
  const { jobId, reason, untilMs } = event;
  if (reason !== 'snooze' || deadline === undefined || isRescheduled) return;
  poll.nextCheckMs = untilMs;
  const detail = `${jobId} waits from ${now.timeMs} until ${untilMs}, with the deadline ${deadline.timeMs}`;
  if (untilMs > Math.min(now.timeMs + policy.everyMs, deadline.timeMs)) throw new Violation(RULES.timeout, detail);
  if (untilMs < Math.min(now.earliestMs + policy.everyMs, deadline.earliestMs))
    throw new Violation(RULES.pause, detail);
}
