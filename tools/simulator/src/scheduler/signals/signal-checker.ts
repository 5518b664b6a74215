import type { AppliedEntry, CommandEnvelope, JobEvent, JobSpec, SignalJob, Step } from '@synod/jobs';
import type { WireSignalJobResponse } from '@synod/wire';
import type { QueueCheckerModules } from '../queue-checker.js';

/** The job of a `wait` step. */
interface Wait {
  /** Identifies the step and the run of its workflow. See {@link runOf}. */
  readonly run: string;
  readonly timeoutMs: number;
  /** The earliest and the latest time that the job can have had its turn. A log entry may span several times. */
  readonly earliestTurnMs: number;
  readonly latestTurnMs: number;
  readonly reign: number;
}

interface AcceptedSignal {
  readonly command: SignalJob;
  readonly outcome: 'delivered' | 'kept';
  readonly stampMs: number;
}

const runOf = (jobId: string, index: number, retries = 0): string => `${jobId}.${index} after ${retries} retries`;

/** Checks `wait` steps against the signals in the log. It must see each log entry once, in order. */
export class SignalChecker {
  /** The steps of each workflow. */
  private readonly steps = new Map<string, readonly Step[]>();
  private readonly waits = new Map<string, Wait>();
  /** The signal that each run of a step accepted. */
  private readonly signals = new Map<string, AcceptedSignal>();
  private readonly acceptedKeys = new Set<string>();
  // How often each workflow was retried. An entry's commands are read before its events, so each has its own count.
  private readonly retryCommands = new Map<string, number>();
  private readonly retryEvents = new Map<string, number>();
  private lastMs = 0;

  constructor(private readonly modules: QueueCheckerModules & { readonly reigns: () => number }) {}

  /** Checks the new commands of a log entry, and returns the signals that were accepted. Call it before `learn`. */
  learnCommands(
    { replies }: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    isNew: readonly boolean[],
  ): SignalJob[] {
    const accepted: SignalJob[] = [];
    for (const [at, { body, stampMs }] of envelopes.entries()) {
      const reply = isNew[at] ? replies[at] : undefined;
      if (body.type === 'retryJob' && reply?.type === 'jobChanged') increment(this.retryCommands, body.jobId);
      if (body.type !== 'signalJob' || reply?.type !== 'jobSignalled') continue;
      const { outcome } = reply;
      if (outcome !== 'delivered' && outcome !== 'kept') continue;
      this.accept({ command: body, outcome, stampMs });
      accepted.push(body);
    }
    return accepted;
  }

  /** Checks the events of a log entry. `specs` has the specs of the jobs that were submitted in it. */
  learn({ events, timeMs }: AppliedEntry, specs: ReadonlyMap<string, JobSpec>): void {
    for (const event of events) this.follow(event, timeMs, specs);
    this.lastMs = timeMs;
  }

  /** Checks what a client was told about its signal to a workflow. `answer` is undefined for a refusal. */
  answered(
    jobId: string,
    { rejected, data }: Pick<SignalJob, 'rejected' | 'data'>,
    answer: WireSignalJobResponse | undefined,
  ): void {
    const { expect, event } = this.modules;
    if (answer === undefined) return event('signalRefused');
    const isInLog = [...this.signals.values()].some(
      ({ command }) => command.jobId === jobId && command.rejected === rejected && command.data === data,
    );
    expect(isInLog, 'an acknowledged signal was accepted', () => jobId);
    if (answer.outcome === 'SIGNAL_OUTCOME_REPEATED') event('signalRepeated');
  }

  private accept(signal: AcceptedSignal): void {
    const { expect } = this.modules;
    const { jobId, part, key } = signal.command;
    const run = runOf(jobId, part, this.retryCommands.get(jobId));
    expect(!this.signals.has(run), 'a run of a step accepts one signal', () => run);
    this.signals.set(run, signal);
    if (key === undefined) return;
    expect(!this.acceptedKeys.has(`${jobId} ${key}`), 'a resent signal does not reach a later run', () => run);
    this.acceptedKeys.add(`${jobId} ${key}`);
  }

  private follow(event: JobEvent, timeMs: number, specs: ReadonlyMap<string, JobSpec>): void {
    if (!('jobId' in event)) return;
    const { expect, reigns } = this.modules;
    const { jobId, part } = event;
    if (event.type === 'jobReopened') return increment(this.retryEvents, jobId);
    const submitted = event.type === 'jobSubmitted' ? specs.get(jobId)?.task : undefined;
    if (submitted?.kind === 'workflow') this.steps.set(jobId, submitted.steps);
    const task = part && this.steps.get(part.parent)?.[part.index]?.job.task;
    if (event.type === 'jobSubmitted' && task?.kind === 'wait' && part !== undefined) {
      const run = runOf(part.parent, part.index, this.retryEvents.get(part.parent));
      const { timeoutMs } = task;
      this.waits.set(jobId, { run, timeoutMs, earliestTurnMs: this.lastMs, latestTurnMs: timeMs, reign: reigns() });
    }
    const wait = this.waits.get(jobId);
    if (wait === undefined) return;
    const at = (): string => wait.run;
    expect(
      event.type !== 'jobReady' && event.type !== 'attemptAssigned',
      'a wait step is never offered to a worker',
      at,
    );
    if (event.type === 'jobWaits') {
      expect(this.signals.get(wait.run)?.outcome !== 'kept', 'a step whose signal was kept does not wait', at);
    }
    if (event.type === 'jobFinished') this.finished(wait, event.state, timeMs);
  }

  private finished({ run, timeoutMs, earliestTurnMs, latestTurnMs, reign }: Wait, state: string, timeMs: number): void {
    const { expect, event, reigns } = this.modules;
    const signal = this.signals.get(run);
    const at = (): string => `${run} ${state}`;
    if (reign < reigns()) event('waitOutlivedLeader');
    if (signal !== undefined) {
      const { command, outcome, stampMs } = signal;
      expect(state === (command.rejected ? 'failed' : 'succeeded'), 'a wait step ends as its signal says', at);
      expect(stampMs < latestTurnMs + timeoutMs, 'no signal is accepted after the timeout', at);
      event(outcome === 'kept' ? 'earlySignalUsed' : command.rejected ? 'waitRejected' : 'waitApproved');
    } else if (state !== 'cancelled') {
      const hasTimedOut = state === 'failed' && timeMs >= earliestTurnMs + timeoutMs;
      expect(hasTimedOut, 'without a signal of its own run, a wait step only times out', at);
      event('waitTimedOut');
    }
  }
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
