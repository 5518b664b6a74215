import type { JobEvent, JobState } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import { Overdue } from '../../checkers/overdue.js';
import type { TurnChecker } from '../../checkers/schedules/turns.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { ChildJob, PipelineRun, PipelineRuns } from './pipeline-runs.js';
import { isAcceptedSignal } from '../../checkers/observed-entry.js';

const DAY_MS = 86_400_000;

const RULES = {
  early: 'a step goes on only if its day has succeeded, it is the first, or it was signalled',
  stuck: 'a step goes on once its day has succeeded and its turn is free',
  failed: 'a step that waits for a run fails only if it is rejected, or its day is missing at its timeout',
} as const;

interface Wait {
  readonly job: ChildJob;
  readonly schedule: string;
  readonly date: string;
  /** The earliest time at which the step may time out. */
  readonly timeoutAtMs: number;
  /** Whether the step has had to wait beyond the log entry that began it. */
  hasWaited: boolean;
  /** The number of leaders that had served when the step began. */
  readonly reigns: number;
}

type Signal = 'approved' | 'rejected';

/** Checks the steps that wait for a schedule's run against docs/reference/pipelines.md. */
export class RunWaitChecker {
  private readonly waits = new Map<string, Wait>();
  /** The run that has made each day succeed, by schedule and date. */
  private readonly successes = new Map<string, PipelineRun>();
  /** The signals that steps have accepted and not used yet, by run and step. */
  private readonly keptSignals = new Map<string, Signal>();
  private newSignals = new Map<string, Signal>();
  private readonly stuck = new Overdue(RULES.stuck);

  constructor(
    private readonly model: PipelineRuns,
    private readonly turns: TurnChecker,
    private readonly count: CountEvent,
  ) {}

  beginEntry({ accepted }: ObservedEntry): void {
    this.newSignals = new Map();
    for (const { body, reply } of accepted) {
      if (body.type !== 'signalJob' || !isAcceptedSignal(reply)) continue;
      this.newSignals.set(`${body.jobId} ${body.part}`, body.rejected ? 'rejected' : 'approved');
    }
  }

  follow(event: JobEvent, entry: ObservedEntry): void {
    if (event.type === 'jobSubmitted') this.begin(event.jobId, entry);
    if (event.type !== 'jobFinished') return;
    const run = this.model.runs.get(event.jobId);
    if (run !== undefined) this.recordDay(run);
    const wait = this.waits.get(event.jobId);
    if (wait !== undefined) this.checkEnd(wait, event.state, entry);
  }

  endEntry({ timeMs }: ObservedEntry): void {
    for (const [key, signal] of this.newSignals) {
      const [runId = '', index] = key.split(' ');
      const run = this.model.runs.get(runId);
      if (run?.state === undefined) this.keptSignals.set(key, signal);
      if (run !== undefined && signal === 'approved') overrideEndedWait(run, Number(index));
    }
    const due: string[] = [];
    for (const wait of this.waits.values()) {
      const { jobId, run } = wait.job;
      if (
        !wait.hasWaited &&
        this.successes.has(`${wait.schedule} ${wait.date}`) &&
        this.outcomeOf(wait) === undefined
      ) {
        this.count('stepWaitedForRerun');
      }
      wait.hasWaited = true;
      if (this.outcomeOf(wait) === undefined) continue;
      if (this.turns.isTurnTaken(run.scheduleId, run.jobId)) this.count('stepWaitedOnlyForTurn');
      else due.push(`${jobId} of ${run.jobId} waits for ${wait.schedule} ${wait.date}`);
    }
    this.stuck.check(timeMs, due);
  }

  private begin(jobId: string, { earliestMs, reigns }: ObservedEntry): void {
    const job = this.model.children.get(jobId);
    const task = job?.step.job.task;
    if (job === undefined || task?.kind !== 'wait' || task.schedule === undefined) return;
    const { schedule, daysBefore = 0, timeoutMs } = task;
    const date = new Date(Date.parse(job.run.date) - daysBefore * DAY_MS).toISOString().slice(0, 10);
    this.waits.set(jobId, { job, schedule, date, timeoutAtMs: earliestMs + timeoutMs, hasWaited: false, reigns });
  }

  private recordDay(run: PipelineRun): void {
    for (const index of run.steps.keys()) this.keptSignals.delete(`${run.jobId} ${index}`);
    if (!run.hasDefaultParameters) return this.count('runWithOtherParametersFinished');
    const day = `${run.scheduleId} ${run.date}`;
    if (run.state === 'succeeded') this.successes.set(day, run);
    else if (run.state !== 'cancelled' || run.hasBegunWork) this.successes.delete(day);
  }

  private checkEnd(wait: Wait, state: JobState, { timeMs, reigns }: ObservedEntry): void {
    const { job, schedule, date } = wait;
    this.waits.delete(job.jobId);
    const signal = this.takeSignal(job);
    const outcome = signal === 'approved' ? 'overridden' : this.outcomeOf(wait);
    const detail = `${job.jobId} of ${job.run.jobId}, for ${schedule} ${date}`;
    if (state === 'cancelled') return this.count('waitEnded cancelled');
    if (state !== 'succeeded') {
      const hasTimedOut = outcome === undefined && timeMs >= wait.timeoutAtMs;
      if (signal !== 'rejected' && !hasTimedOut) throw new Violation(RULES.failed, detail);
      return this.count(`waitEnded ${signal ?? 'timedOut'}`);
    }
    if (outcome === undefined || signal === 'rejected') throw new Violation(RULES.early, detail);
    job.result = { schedule, date, outcome };
    this.count(`waitEnded ${outcome}`);
    const upstream = this.successes.get(`${schedule} ${date}`);
    if (outcome !== 'succeeded' || !wait.hasWaited) return;
    if (upstream?.isBackfilled) this.count('stepWokenBy backfill');
    if (upstream?.wasRetried) this.count('stepWokenBy retry');
    if (reigns > wait.reigns) this.count('stepWokenBy anotherLeader');
  }

  private takeSignal({ run, step }: ChildJob): Signal | undefined {
    const key = `${run.jobId} ${run.steps.indexOf(step)}`;
    const signal = this.newSignals.get(key) ?? this.keptSignals.get(key);
    this.newSignals.delete(key);
    this.keptSignals.delete(key);
    return signal;
  }

  /** Returns why the step may go on without a signal, or undefined if it may not. */
  private outcomeOf({ job, schedule, date }: Wait): 'succeeded' | 'first' | undefined {
    const runs = [...this.model.runs.values()].filter((run) => run.scheduleId === schedule && run.hasDefaultParameters);
    if (runs.some((run) => run.date === date && run.state === undefined)) return undefined;
    if (this.successes.has(`${schedule} ${date}`)) return 'succeeded';
    return schedule === job.run.scheduleId && runs.every((run) => run.date > date) ? 'first' : undefined;
  }
}

/** A wait that has succeeded still takes a signal if its day holds later steps back. Its result then says so. */
function overrideEndedWait({ steps, stepJobs }: PipelineRun, index: number): void {
  const job = stepJobs.get(steps[index]?.name ?? '');
  if (job?.state === 'succeeded') job.result = { ...(job.result as object), outcome: 'overridden' };
}
