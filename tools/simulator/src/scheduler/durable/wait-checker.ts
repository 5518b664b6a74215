import type { JobEvent } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { CallChecker } from './call-checker.js';
import { Deadlines } from './deadlines.js';
import { describe, recordedFor } from './journal-model.js';
import type { DurableJob, Holder, RecordedWrite } from './journal-model.js';
import type { Outcome } from './scripted-handler.js';

const RULES = {
  wakes: 'a suspended job wakes up when its wait is over',
  early: 'no sleep ends early, and no wait for a signal times out early',
  late: 'a sleep counts from its first write',
  signal: 'a handler gets the signal that the cluster has accepted',
} as const;

interface Suspension {
  readonly wait: RecordedWrite;
  /** When the wait ends at the latest. Infinity if there is no such time. */
  readonly untilMs: number;
}

interface AcceptedSignal {
  readonly data: string;
  readonly rejected: boolean;
  readonly isEarly: boolean;
}

/** Checks sleeps and signals, and that no wake-up of a suspended job is lost. Each script has at most one signal. */
export class WaitChecker {
  private timeMs = 0;
  private readonly wakeUps = new Deadlines(RULES.wakes);
  /** The wait on which each job's latest attempt has ended, until the job is ready again. */
  private readonly awaited = new Map<DurableJob, RecordedWrite>();
  private readonly suspensions = new Map<DurableJob, Suspension>();
  private readonly signals = new Map<string, AcceptedSignal[]>();
  /** The ids of the jobs that have accepted a signal since they were submitted or last retried. */
  private readonly signalled = new Set<string>();
  /** The ids of the jobs whose sleep a user may have ended or moved. */
  private readonly rescheduled = new Set<string>();

  constructor(
    private readonly calls: Pick<CallChecker, 'isOver'>,
    private readonly count: CountEvent,
  ) {}

  beginEntry({ accepted, timeMs }: ObservedEntry): void {
    this.timeMs = timeMs;
    const suspendedIds = new Set([...this.suspensions.keys()].map(({ jobId }) => jobId));
    for (const { body, reply } of accepted) {
      if (body.type === 'retryJob' && suspendedIds.has(body.jobId)) this.rescheduled.add(body.jobId);
      if (body.type === 'changeJob' && body.delayMs !== undefined) this.rescheduled.add(body.jobId);
      if (body.type !== 'signalHandler' || reply.type !== 'jobSignalled') continue;
      if (reply.outcome !== 'kept' && reply.outcome !== 'delivered') continue;
      const signal = { data: body.data, rejected: body.rejected, isEarly: reply.outcome === 'kept' };
      this.signals.set(body.jobId, [...(this.signals.get(body.jobId) ?? []), signal]);
      this.signalled.add(body.jobId);
    }
  }

  follow(job: DurableJob, event: JobEvent): void {
    switch (event.type) {
      case 'attemptFinished': {
        const { outcome, suspendedOn = '' } = event.end;
        const wait = job.journal.get(suspendedOn);
        if (outcome === 'snoozed' && wait !== undefined) this.awaited.set(job, wait);
        return;
      }
      case 'jobWaits':
        return this.suspend(job, event);
      case 'jobReady':
        if (this.awaited.has(job) && !this.suspensions.has(job)) this.count('waitEndedBeforeSuspension');
        return this.wake(job);
      case 'jobFinished':
        this.signalled.delete(job.jobId);
        return this.wake(job);
      default:
        return;
    }
  }

  endEntry({ slot }: ObservedEntry): void {
    for (const [{ jobId }, { wait, untilMs }] of this.suspensions) {
      const { kind } = wait.written;
      const hasCome = kind === 'signal' ? this.signalled.has(jobId) : kind === 'call' && this.calls.isOver(wait);
      if (hasCome || this.timeMs >= untilMs) this.wakeUps.add(jobId, slot);
    }
    this.wakeUps.check(slot);
  }

  sleepEnded(holder: Holder, name: string, sleepMs: number): void {
    if (!this.rescheduled.has(holder.job.jobId)) this.checkElapsed(holder, name, sleepMs);
  }

  signalWaitEnded(holder: Holder, name: string, timeoutMs: number, outcome: Outcome): void {
    const { jobId, retries } = holder.job;
    const signals = this.signals.get(jobId) ?? [];
    const detail = `${describe(holder, name)}: ${JSON.stringify(outcome)} after ${JSON.stringify(signals)}`;
    if ('error' in outcome && outcome.error === 'SignalTimedOut') {
      this.checkElapsed(holder, name, timeoutMs);
      // After a retry, the accepted signal may have been for an earlier or a later wait of the same name.
      if (retries === 0 && signals.length > 0) throw new Violation(RULES.signal, detail);
      return this.count('signalTimedOut');
    }
    const signal = signals.find(({ data, rejected }) =>
      'value' in outcome ? !rejected && data === JSON.stringify(outcome.value) : rejected,
    );
    if (signal === undefined) throw new Violation(RULES.signal, detail);
    this.count(signal.isEarly ? 'earlySignalReceived' : 'lateSignalReceived');
  }

  private checkElapsed(holder: Holder, name: string, durationMs: number): void {
    const missingMs = recordedFor(holder, name).earliestMs + durationMs - this.timeMs;
    if (missingMs > 0) throw new Violation(RULES.early, `${describe(holder, name)} lacks ${missingMs} ms`);
  }

  private suspend(job: DurableJob, { reason, untilMs }: Extract<JobEvent, { type: 'jobWaits' }>): void {
    const wait = this.awaited.get(job);
    if (wait === undefined) return;
    const { written, timeMs } = wait;
    if (written.kind === 'sleep' && untilMs > timeMs + written.sleepMs && !this.rescheduled.has(job.jobId))
      throw new Violation(RULES.late, `${job.jobId} sleeps from ${timeMs} until ${untilMs}`);
    this.wakeUps.remove(job.jobId);
    this.suspensions.set(job, { wait, untilMs: untilMs || Infinity });
    this.count(`suspended ${reason}`);
  }

  private wake(job: DurableJob): void {
    this.awaited.delete(job);
    this.suspensions.delete(job);
    this.wakeUps.remove(job.jobId);
  }
}
