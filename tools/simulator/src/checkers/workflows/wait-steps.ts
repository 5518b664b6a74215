import { stepsOf } from '@synod/jobs';
import type { JobEvent, JobId, JobState } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import { isAcceptedSignal } from '../observed-entry.js';
import type { Moment, ObservedCommand } from '../observed-entry.js';
import { isWaitForRun } from '../schedules/turns.js';

interface Signal {
  readonly isRejection: boolean;
  readonly isEarly: boolean;
  readonly timeMs: number;
}

/** The job of a `wait` step. */
interface Wait {
  readonly workflowId: JobId;
  readonly index: number;
  /** Infinity if the step has no timeout, and undefined once a reset of the time has moved it. */
  timeoutAtMs: number | undefined;
  readonly reigns: number;
}

/** Checks the steps that wait for a signal. The checker of used days has those that wait for a schedule. */
export class WaitStepChecker implements LogChecker {
  private readonly waits = new Map<JobId, Wait>();
  /** The signals that each workflow has accepted since its last retry, by the index of their step. */
  private readonly signals = new Map<JobId, Map<number, Signal>>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply, timeMs, rewoundMs }: ObservedCommand): void {
    if (rewoundMs > 0) for (const wait of this.waits.values()) wait.timeoutAtMs = undefined;
    if (body.type !== 'signalJob' || reply.type !== 'jobSignalled' || !isAcceptedSignal(reply)) return;
    const { jobId, part, rejected } = body;
    const { spec } = this.jobs.get(jobId);
    if (spec !== undefined && isWaitForRun(stepsOf(spec)[part]?.job.task)) return;
    const signals = this.signals.get(jobId) ?? new Map<number, Signal>();
    expectThat(!signals.has(part), 'a run of a step accepts one signal', `${jobId}.${part}`);
    this.signals.set(jobId, signals.set(part, { isRejection: rejected, isEarly: reply.outcome === 'kept', timeMs }));
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    if (!('jobId' in event)) return;
    const { type, jobId } = event;
    // Early signals were given to the definition that a duplicate replaces.
    const isReplaced = type === 'jobChanged' && moment.command?.body.type === 'submitJobs';
    if (type === 'jobReopened' || isReplaced) this.signals.delete(jobId);
    if (type === 'jobSubmitted') this.begin(jobId, moment);
    const wait = this.waits.get(jobId);
    if (wait === undefined) return;
    const signal = this.signals.get(wait.workflowId)?.get(wait.index);
    expectThat(type !== 'jobReady' && type !== 'attemptAssigned', 'a wait step is never offered to a worker', jobId);
    expectThat(type !== 'jobWaits' || !signal?.isEarly, 'a step whose signal was kept does not wait', jobId);
    if (type !== 'jobFinished') return;
    this.waits.delete(jobId);
    this.checkEnd(wait, signal, event.state, moment);
  }

  private begin(jobId: JobId, { timeMs, entry }: Moment): void {
    const { spec, part } = this.jobs.get(jobId);
    if (part === undefined || spec?.task.kind !== 'wait' || spec.task.schedule !== undefined) return;
    const timeoutAtMs = timeMs + (spec.task.timeoutMs || Infinity);
    this.waits.set(jobId, { workflowId: part.parent, index: part.index, timeoutAtMs, reigns: entry.reigns });
  }

  private checkEnd(wait: Wait, signal: Signal | undefined, state: JobState, { timeMs, entry, command }: Moment): void {
    const { workflowId, index, timeoutAtMs, reigns } = wait;
    const detail = `${workflowId}.${index} is ${state}`;
    if (reigns < entry.reigns) this.count('waitOutlivedLeader');
    // After a recovery, the release fails the jobs that the omitted entries may have moved on.
    if (command?.body.type === 'release' && state === 'failed') return;
    if (signal !== undefined) {
      const { isRejection, isEarly } = signal;
      expectThat(state === (isRejection ? 'failed' : 'succeeded'), 'a wait step ends as its signal says', detail);
      expectThat(
        isEarly || signal.timeMs < (timeoutAtMs ?? Infinity),
        'no signal is accepted after the timeout',
        detail,
      );
      this.count(isEarly ? 'earlySignalUsed' : isRejection ? 'waitRejected' : 'waitApproved');
    } else if (state !== 'cancelled') {
      const hasTimedOut = state === 'failed' && timeMs >= (timeoutAtMs ?? 0);
      expectThat(hasTimedOut, 'without a signal of its own run, a wait step only times out', detail);
      this.count('waitTimedOut');
    }
  }
}
