import { parseJobId } from '@synod/jobs';
import type { JobEvent, JobId, JobSpec } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand } from '../observed-entry.js';
import type { JobModel, KnownJob } from './job-model.js';

const RULES = {
  delay: 'no job starts before its time',
  backOff: 'a back-off lasts its time',
  snooze: 'a snooze lasts its time',
  replacement: 'a replacement restarts the delay',
  maxDelay: 'a debounce ends by its maxDelay',
  expiry: 'a job expires only if it has a deadline, has never started, and was never retried',
} as const;

interface Wait {
  readonly rule: string;
  readonly untilMs: number;
  readonly reigns: number;
}

/** Checks that delays, debounces, back-offs and snoozes last as long as they should, and which jobs expire. */
export class StartTimeChecker implements LogChecker {
  private readonly waits = new Map<JobId, Wait>();
  /** When each job with a unique key was submitted. Its `maxDelayMs` counts from then. */
  private readonly submittedAtMs = new Map<JobId, number>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply, rewoundMs }: ObservedCommand): void {
    if (rewoundMs > 0) {
      this.waits.clear();
      this.submittedAtMs.clear();
    }
    const endsWait = body.type === 'retryJob' || (body.type === 'changeJob' && body.delayMs !== undefined);
    if (endsWait && reply.type !== 'refused') this.waits.delete(body.jobId);
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    switch (event.type) {
      case 'jobSubmitted':
        return this.submitted(this.jobs.get(event.jobId), moment);
      case 'jobChanged':
        return this.changed(event.jobId, moment);
      case 'jobWaits':
        return this.beginWait(event, moment);
      case 'attemptAssigned':
        return this.checkStart(event.jobId, moment);
      case 'attemptFinished':
        return this.endAttempt(event, moment);
      // A job that is cancelled may clean up at once.
      case 'cancelRequested':
        this.waits.delete(event.jobId);
        return;
      case 'jobFinished':
        this.waits.delete(event.jobId);
        if (event.state === 'expired') this.checkExpiry(this.jobs.get(event.jobId));
        return;
      default:
        return;
    }
  }

  private wait(jobId: JobId, rule: string, untilMs: number, { entry }: Moment): void {
    this.waits.set(jobId, { rule, untilMs, reigns: entry.reigns });
  }

  private submitted({ jobId, spec }: KnownJob, moment: Moment): void {
    // The delay of a staged job counts from its submission, which has reserved the job's id in an earlier entry.
    if (spec === undefined || parseJobId(jobId)?.slot !== moment.entry.slot) return;
    if (spec.uniqueKey !== undefined) this.submittedAtMs.set(jobId, moment.timeMs);
    const untilMs = startTimeOf(spec, moment.timeMs);
    if (untilMs > moment.timeMs) this.wait(jobId, RULES.delay, untilMs, moment);
  }

  /** Follows a duplicate that has replaced the job. */
  private changed(jobId: JobId, moment: Moment): void {
    const { command, timeMs } = moment;
    if (command?.body.type === 'changeJob') return;
    this.waits.delete(jobId);
    const submittedAtMs = this.submittedAtMs.get(jobId);
    const spec = command && soleDuplicateOf(jobId, command);
    if (spec === undefined || submittedAtMs === undefined) return;
    const latestMs = Math.max(timeMs, submittedAtMs + (spec.maxDelayMs ?? Infinity));
    const untilMs = Math.min(startTimeOf(spec, timeMs), latestMs);
    if (untilMs < startTimeOf(spec, timeMs)) this.count('debounceReachedMaxDelay');
    this.wait(jobId, RULES.replacement, untilMs, moment);
  }

  private beginWait({ jobId, reason, untilMs }: EventOf<'jobWaits'>, moment: Moment): void {
    const wait = this.waits.get(jobId);
    if (reason === 'delay' && wait?.rule === RULES.replacement) {
      expectThat(untilMs <= wait.untilMs, RULES.maxDelay, () => `${jobId}: ${untilMs - wait.untilMs} ms late`);
    }
    if (reason === 'backOff') this.wait(jobId, RULES.backOff, untilMs, moment);
    this.count(reason === 'backOff' ? 'jobWaitedForItsNextTry' : 'jobWaitedForItsTime');
  }

  private endAttempt({ jobId, end }: EventOf<'attemptFinished'>, moment: Moment): void {
    // These ends are recorded as snoozes too, but have waits of their own.
    const isOtherWait = (end.suspendedOn ?? end.restarted ?? end.waitsForValueStore) !== undefined;
    if (end.outcome !== 'snoozed' || end.snoozeMs === undefined || isOtherWait) return;
    this.wait(jobId, RULES.snooze, moment.timeMs + end.snoozeMs, moment);
    this.count('jobSnoozed');
  }

  private checkStart(jobId: JobId, { timeMs, entry }: Moment): void {
    const wait = this.waits.get(jobId);
    if (wait === undefined) return;
    this.waits.delete(jobId);
    expectThat(timeMs >= wait.untilMs, wait.rule, () => `${jobId}: ${wait.untilMs - timeMs} ms early`);
    if (wait.rule === RULES.snooze && wait.reigns < entry.reigns) this.count('snoozeOutlivedLeader');
  }

  private checkExpiry({ jobId, spec, hasStarted, retries }: KnownJob): void {
    const hasDeadline = spec === undefined || (spec.scheduleToStartTimeoutMs ?? spec.expiresAtMs) !== undefined;
    expectThat(hasDeadline && !hasStarted && retries === 0, RULES.expiry, jobId);
    this.count('jobExpired');
  }
}

function startTimeOf({ delayMs = 0, runAtMs = 0 }: JobSpec, timeMs: number): number {
  return Math.max(timeMs + delayMs, runAtMs);
}

/** Returns the spec that a submission has answered with this job, unless it has several of those. */
function soleDuplicateOf(jobId: JobId, { body, reply }: ObservedCommand): JobSpec | undefined {
  if (body.type !== 'submitJobs' || reply.type !== 'jobsSubmitted') return undefined;
  const specs = body.specs.filter((_, index) => reply.jobIds[index] === jobId);
  return specs.length === 1 ? specs[0] : undefined;
}
