import { setMaxListeners } from 'node:events';
import type { Clock } from '@synod/base';
import type { WireAssignment, WireAttemptEndInput, WireJournalAnswer } from '@synod/wire';
import { refuseSurplus } from '../../arguments/check-arguments.js';
import { checkFraction, progressLine, progressValueText } from '../../output/progress-line.js';
import { textOf, unlessThrown } from '../../values/text-of.js';
import { warnOnce } from '../../warnings.js';
import { AttemptDetails } from './attempt-details.js';
import type { ArchiveBacklog } from './archive-backlog.js';
import { AttemptLog } from './attempt-log.js';
import { abortInAttempt } from './attempt-scope.js';
import { WAITING, type AttemptStart, type AttemptState, type StopCause, type StopRequest } from './attempt-state.js';
import type { GuardedAttempt, Safeguard } from './safeguard.js';
import type { AdapterContext } from '../handlers/adapter-context.js';
import type { AbortReason, HandlerContext, RetryMethods } from '../handlers/context.js';
import type { DurableRun } from '../durable/durable-run.js';
import { JobCancelled } from '../durable/errors.js';
import type { Exit } from '../durable/host.js';
import type { DurableMethods, LoopMethods, StateMethods } from '../durable/methods.js';
import type { RaceMethods } from '../durable/race-methods.js';
import { ReplayLog } from '../durable/replay-log.js';
import type { LogOutput } from './log-output.js';
import { AttemptRetries, type Retry } from '../handlers/retries.js';
import { SecretMask } from '../handlers/secret-mask.js';
import { checkedSnoozeMs, delayMsOf, Snoozed, type Deferral } from '../handlers/snooze.js';
import { logText } from '../handlers/thrown.js';
import type { AttemptStore } from '../stored-values/attempt-store.js';
import { loadInputs } from '../stored-values/stored-inputs.js';

/** Each cause in words, for the signal's `reason` and for warnings. */
export const REASONS: Readonly<Record<StopCause, string>> = {
  cancelled: 'the job was cancelled',
  timedOut: 'the attempt ran out of its time',
  leaseLapsed: 'no coordinator has responded for too long: the job may run elsewhere',
  outdated: 'the attempt is no longer the current one of its job',
  notHeld: "the cluster has refused a transfer, because the attempt is not this worker's",
  evicted: 'the worker is being drained',
  stopped: 'the worker stopped',
  uncaughtError: 'work that the handler started has thrown an error that nobody caught',
};

const ABORT_CODES: Readonly<Record<StopCause, AbortReason['code']>> = {
  cancelled: 'cancelled',
  timedOut: 'timedOut',
  leaseLapsed: 'leaseLapsed',
  outdated: 'outdated',
  notHeld: 'outdated',
  evicted: 'stopped',
  stopped: 'stopped',
  uncaughtError: 'ended',
};

/** What an attempt needs from the runner that holds it. All attempts of a runner share one such object. */
export interface AttemptModules {
  readonly clock: Clock;
  readonly safeguards: readonly Safeguard[];
  readonly logOutput: LogOutput | undefined;
  readonly inheritLimitKey?: boolean | undefined;
  /** Returns the worker's finished logs that the archive has yet to read, or undefined if the cluster has no archive. */
  readonly archiveBacklog?: (() => ArchiveBacklog | undefined) | undefined;
  createDurableRun(attempt: HeldAttempt, assignment: WireAssignment): DurableRun;
  createStore(attempt: HeldAttempt): AttemptStore;
  /** See {@link GuardedAttempt.failWithUncaught}. */
  failWithUncaught(attempt: HeldAttempt, error: unknown): boolean;
}

const TIMED_OUT: WireAttemptEndInput = { outcome: 'ATTEMPT_STATE_TIMED_OUT' };

/**
 * An attempt that is running on this worker, or whose final report is not yet acknowledged. Only its own methods change
 * it. Its fields are read-only by type, because getters would add many calls to every job.
 */
export type HeldAttempt = Readonly<Attempt>;

/** Creates an attempt in the state `waiting`. */
export function createAttempt(assignment: WireAssignment, modules: AttemptModules): HeldAttempt {
  return new Attempt(assignment, modules);
}

class Attempt extends AttemptDetails implements HandlerContext, AdapterContext, GuardedAttempt {
  state: AttemptState = WAITING;
  readonly safeguards: readonly Safeguard[];
  readonly inheritLimitKey: boolean | undefined;
  /** The job's timeout, plus the time that the handler has waited for the value store. Infinity during such a wait. */
  timeoutMs: number;
  /** Why the attempt's signal is aborted. Undefined if it is not. */
  abortReason: Pick<AbortReason, 'message' | 'code'> | undefined;
  /** What has made the attempt fail: the first uncaught error, or else what the handler threw. */
  error: unknown;
  /** The last value that the handler has reported with its progress, as JSON text. */
  progressValue: string | undefined;
  /** Set once the handler has snoozed, restarted or been suspended, or must wait for the value store. */
  deferral: Deferral | undefined;
  /** What fails the job for good: a misuse of durable steps, or the loss of a stored value. */
  misuse: Error | undefined;
  /** Set once the handler has used a durable step or wait. */
  durableRun: DurableRun | undefined;
  /** The attempt's log, or undefined if it was never written or read. */
  writtenLog: AttemptLog | undefined;
  /** True if the handler has asked for room in its log, and so waits for the archive. */
  waitsForArchive = false;
  /** Set if the job has a journal. */
  readonly replayLog: ReplayLog | undefined;
  /** Set if the payload is secret. Such a payload is never in the value store, so the assignment has it. */
  readonly secretMask: SecretMask | undefined;
  private controller: AbortController | undefined;
  private abortListener: (() => void) | undefined;
  /** Makes the worker go on as if the handler's promise had rejected. Does nothing once that promise has settled. */
  private stopWaiting: (() => void) | undefined;
  /** Makes the middleware's `next` reject, although the handler has not settled. Set if there is middleware. */
  private leaveMiddleware: (() => void) | undefined;
  private knownRetries: AttemptRetries | undefined;
  private knownStore: AttemptStore | undefined;
  private timeoutPause: { readonly sinceMs: number; readonly timeoutMs: number; holders: number } | undefined;

  constructor(
    assignment: WireAssignment,
    private readonly modules: AttemptModules,
  ) {
    super(assignment);
    this.safeguards = modules.safeguards;
    this.inheritLimitKey = modules.inheritLimitKey;
    this.timeoutMs = assignment.spec?.startToCloseTimeoutMs || Infinity;
    this.replayLog = assignment.journal.length > 0 ? new ReplayLog(assignment.journal.length) : undefined;
    this.secretMask = assignment.spec?.handler?.secretPayload ? new SecretMask(this.payload) : undefined;
  }

  get signal(): AbortSignal {
    this.controller ??= this.createController();
    if (this.abortReason !== undefined && !this.controller.signal.aborted)
      abortInAttempt(this, this.controller, this.abortReason);
    return this.controller.signal;
  }

  whenAborted(listener: () => void): void {
    this.abortListener = listener;
    if (this.abortReason !== undefined) listener();
  }

  private createController(): AbortController {
    const controller = new AbortController();
    // A handler may pass its signal to any number of calls. A test's simulated browser has signals without this limit.
    unlessThrown(() => setMaxListeners(Infinity, controller.signal));
    for (const safeguard of this.safeguards) safeguard.signalCreated?.(this, controller.signal);
    return controller;
  }

  // Handlers destructure `log`, `progress` and `snooze` from their context, so these must not depend on `this`.
  get log(): HandlerContext['log'] {
    return (value) => {
      const text = logText(value, this.secretMask);
      if (this.replayLog === undefined) this.writeLogLine(text);
      else this.replayLog.add(text, () => this.writeLogLine(text));
    };
  }

  warn(text: string): void {
    const message = logText(text, this.secretMask);
    this.writeLogLine(`warning: ${message}`);
    // A test client has no output of its own, and a worker's output may be turned off.
    if (this.modules.logOutput === undefined) warnOnce('SYNOD_DURABLE_STEPS', message, `Job ${this.jobId}: ${message}`);
  }

  private writeLogLine(message: string): void {
    this.appendToLog(message);
    this.modules.logOutput?.({
      jobId: this.jobId,
      attempt: this.attempt,
      handler: this.handlerName,
      queue: this.queue,
      message,
    });
  }

  private appendToLog(line: string): void {
    this.readableLog().append(line, this.modules.clock.wallMs());
  }

  get progress(): HandlerContext['progress'] {
    return (fraction, text, value) => {
      checkFraction(fraction, this.handlerName);
      const givenValue = value === undefined ? undefined : progressValueText(value, this.handlerName);
      const valueText = givenValue && (this.secretMask?.applyToProgressValue(givenValue) ?? givenValue);
      const words = textOf(text ?? '');
      const line = progressLine(fraction, this.secretMask?.apply(words) ?? words, valueText);
      const write = (): void => {
        this.progressValue = valueText ?? this.progressValue;
        this.appendToLog(line);
      };
      if (this.replayLog === undefined) write();
      else this.replayLog.add(line, write);
    };
  }

  hasRoomInLog(bytes: number): boolean {
    const backlog = this.modules.archiveBacklog?.();
    if (backlog === undefined) return true;
    this.waitsForArchive = true;
    const log = this.readableLog();
    return log.hasRoomFor(bytes) && (backlog.hasRoom || !log.needsArchive(bytes));
  }

  async untilRoomInLog(bytes: number): Promise<void> {
    if (this.hasRoomInLog(bytes)) return;
    await Promise.all([this.readableLog().untilRoomFor(bytes), this.modules.archiveBacklog?.()?.untilRoom()]);
  }

  giveBack(delayMs: number): never {
    this.deferral ??= { kind: 'snoozed', delayMs, isGivenBack: true };
    return this.snooze(delayMs);
  }

  get snooze(): HandlerContext['snooze'] {
    return (delayMs) => {
      const stepTry = this.durableRun?.openTries.current;
      const request = stepTry?.request ?? this.retryRequest;
      if (request !== undefined) throw request;
      // The first call counts, so that a `catch` block that snoozes after any error doesn't replace the delay.
      this.deferral ??= { kind: 'snoozed', delayMs: checkedSnoozeMs(delayMs) };
      if (stepTry !== undefined) stepTry.hasSnoozed = true;
      throw new Snoozed(delayMsOf(this.deferral));
    };
  }

  get retry(): RetryMethods['retry'] {
    return (delayMs, error) => {
      const stepTry = this.durableRun?.openTries.current;
      if (stepTry !== undefined && !stepTry.hasSnoozed) throw stepTry.ask(delayMs, error);
      // A `catch` block that retries after any error must not turn a snooze into a failure.
      if (this.deferral !== undefined) throw new Snoozed(delayMsOf(this.deferral));
      throw this.retries.ask(delayMs, error);
    };
  }

  get willRetry(): RetryMethods['willRetry'] {
    return (error) => {
      const { retries } = this;
      const { stop } = this.state;
      if (this.durableRun?.openTries.takesFailureOf(this)) return true;
      // Once the attempt has been told to stop, it no longer matters what the handler throws or asks for.
      if (stop?.cause === 'uncaughtError') return retries.isRetriedAfter(stop.end);
      if (stop?.cause === 'timedOut') return retries.isRetriedAfter(TIMED_OUT);
      if (stop?.cause === 'cancelled') return false;
      if (stop === undefined && this.misuse !== undefined) return false;
      if (stop !== undefined || this.deferral !== undefined) return !this.isAtMostOnce;
      if (this.cleansUp && error instanceof JobCancelled) return false;
      return retries.willRetry(error);
    };
  }

  get step(): DurableMethods['step'] {
    return (...given) => this.durable().step(...given) as Promise<never>;
  }

  get sleep(): DurableMethods['sleep'] {
    return (name, durationMs) => this.durable().sleep(name, durationMs);
  }

  get waitForSignal(): DurableMethods['waitForSignal'] {
    return (name, options) => this.durable().waitForSignal(name, options) as Promise<never>;
  }

  get call(): DurableMethods['call'] {
    return (name, job, surplus?: unknown) => {
      refuseSurplus('call', 2, surplus);
      return this.durable().call(name, job) as Promise<never>;
    };
  }

  get callAll(): DurableMethods['callAll'] {
    return (name, jobs, surplus?: unknown) => {
      refuseSurplus('callAll', 2, surplus);
      return this.durable().callAll(name, jobs) as Promise<never>;
    };
  }

  get receive(): LoopMethods['receive'] {
    return (name, options) => this.durable().receive(name, options) as Promise<never>;
  }

  get restart(): LoopMethods['restart'] {
    return (payload, surplus?: unknown) => {
      refuseSurplus('restart', 1, surplus);
      return this.durable().restart(payload);
    };
  }

  get start(): RaceMethods['start'] {
    return (name, job, surplus?: unknown) => {
      refuseSurplus('start', 2, surplus);
      return this.durable().start(name, job) as Promise<never>;
    };
  }

  get select(): RaceMethods['select'] {
    return (name, options) => this.durable().select(name, options) as Promise<never>;
  }

  get cancelCall(): RaceMethods['cancelCall'] {
    return (name, call) => this.durable().cancelCall(name, call) as Promise<never>;
  }

  get publish(): StateMethods['publish'] {
    return (value) => this.durable().publish(value);
  }

  get patched(): StateMethods['patched'] {
    return (name) => this.durable().patched(name);
  }

  /** Returns the attempt's {@link durableRun}, and creates it on first use. */
  durable(): DurableRun {
    this.durableRun ??= this.modules.createDurableRun(this, this.assignment);
    return this.durableRun;
  }

  /** Returns the attempt's access to the value store, and creates it on first use. */
  store(): AttemptStore {
    this.knownStore ??= this.modules.createStore(this);
    this.stopTransfers();
    return this.knownStore;
  }

  /**
   * Stops the transfers that the attempt's state no longer allows. The results of a cancelled attempt, and the outcome
   * of one that was decided before a drain, still count if the store takes them at once.
   */
  private stopTransfers(): void {
    const { knownStore, state } = this;
    if (knownStore === undefined) return;
    if (state.kind === 'ended') return knownStore.stop();
    if (state.stop === undefined) return;
    const { cause, isForced } = state.stop;
    const mayFinish = cause === 'cancelled' || (cause === 'evicted' && state.kind === 'returned');
    if (mayFinish && !isForced) knownStore.stopWaiting();
    else knownStore.stop();
  }

  /** Downloads the payload and the results of earlier steps that are in the value store. @throws StoreProblem */
  async loadInputs(): Promise<void> {
    Object.assign(this.assignment, await loadInputs(this.assignment, this.store()));
  }

  /** Keeps the time until `transfer` settles from counting towards the job's timeout. */
  async withoutTimeout<Result>(transfer: Promise<Result>): Promise<Result> {
    const { clock } = this.modules;
    const pause = this.timeoutPause ?? { sinceMs: clock.monotonicMs(), timeoutMs: this.timeoutMs, holders: 0 };
    this.timeoutPause = pause;
    pause.holders += 1;
    this.setTimeoutMs(Infinity);
    try {
      return await transfer;
    } finally {
      pause.holders -= 1;
      if (pause.holders === 0) {
        this.timeoutPause = undefined;
        this.setTimeoutMs(pause.timeoutMs + clock.monotonicMs() - pause.sinceMs);
      }
    }
  }

  private setTimeoutMs(timeoutMs: number): void {
    this.timeoutMs = timeoutMs;
    for (const safeguard of this.safeguards) safeguard.timeoutChanged?.(this);
  }

  /** Updates the counts of tries from the answer to a journal write, because a new entry resets the job's failures. */
  updateTries({ failedAttempts, triesLeft }: WireJournalAnswer): void {
    if (triesLeft > 0) Object.assign(this.assignment, { failedAttempts, triesLeft });
  }

  /** Whether this attempt has timed out or crashed, and the job's next attempt is a clean-up instead of another try. */
  get isFollowedByCleanUp(): boolean {
    const { stop } = this.state;
    if (stop?.cause !== 'timedOut' && stop?.cause !== 'uncaughtError') return false;
    const end = stop.cause === 'uncaughtError' ? stop.end : TIMED_OUT;
    return this.wouldCleanUpAfter(end) && !this.durableRun?.openTries.takesFailureOf(this);
  }

  /** Whether the job cleans up if this attempt reports the given timeout or crash. */
  wouldCleanUpAfter(end: WireAttemptEndInput): boolean {
    return this.hasCleanUp && !this.retries.isRetriedAfter(end);
  }

  get retries(): AttemptRetries {
    this.knownRetries ??= new AttemptRetries(this.assignment);
    return this.knownRetries;
  }

  /** Set once the handler has asked for a retry that the job can have. */
  get retryRequest(): Retry | undefined {
    return this.knownRetries?.request;
  }

  /** Returns the attempt's log, and creates it on first use. */
  readableLog(): AttemptLog {
    this.writtenLog ??= new AttemptLog();
    return this.writtenLog;
  }

  /** Records what the handler has thrown, unless an uncaught error came first. */
  recordError(error: unknown): void {
    this.error ??= error;
  }

  /** Records an error that fails the job, whatever its retry policy says. */
  recordMisuse(error: Error): void {
    this.misuse = error;
  }

  failWithUncaught(error: unknown): boolean {
    return this.modules.failWithUncaught(this, error);
  }

  /** Settles as the handler's promise does, or rejects when the handler is left or abandoned. */
  waitForHandler(promise: PromiseLike<unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.stopWaiting = reject;
      promise.then(resolve, reject);
    });
  }

  /** Registers the function that lets the middleware finish when the handler is left or abandoned. */
  onLeave(leaveMiddleware: () => void): void {
    this.leaveMiddleware = leaveMiddleware;
  }

  /** Ends the attempt without waiting for its handler. The first deferral or retry counts, and a failure overrides both. */
  leave(exit: Exit): void {
    if (exit.kind === 'failed') {
      this.misuse = exit.error;
    } else if (exit.kind !== 'stopped' && (this.deferral ?? this.retryRequest) === undefined) {
      this.deferral = exit;
      if (exit.kind === 'snoozed' && exit.reason !== undefined) this.log(exit.reason);
    }
    // Middleware gets to finish, and then ends the attempt.
    (this.leaveMiddleware ?? this.stopWaiting)?.();
  }

  /** Stops waiting for the handler and its steps, which may still be running. */
  abandon(): void {
    this.durableRun?.state.abandonSteps();
    this.leaveMiddleware?.();
    this.stopWaiting?.();
  }

  /** Moves a waiting attempt to `running`. Call this just before the handler. */
  markRunning(start: AttemptStart): void {
    if (this.state.kind !== 'waiting') return;
    this.state = { kind: 'running', start, stop: undefined, hasHandlerEnded: false };
  }

  /**
   * Aborts the handler's signal, and moves a running attempt to `stopping`. A returned attempt stays `returned`, and only
   * its transfers stop. Returns false, and does nothing, in any other state or after an earlier request.
   */
  askToStop(stop: StopRequest): boolean {
    const { state } = this;
    if (state.kind === 'running') this.state = { ...state, kind: 'stopping', stop };
    else if (state.kind === 'returned' && state.stop === undefined) this.state = { ...state, stop };
    else return false;
    if (stop.cause === 'uncaughtError') this.error = stop.error;
    if (stop.cause === 'cancelled') this.durableRun?.cancellation.hitRunningSteps();
    this.abort(REASONS[stop.cause], ABORT_CODES[stop.cause]);
    this.stopTransfers();
    return true;
  }

  /** Takes the grace period away from an attempt that was already asked to stop. */
  forceStop(): void {
    const { state } = this;
    if (state.stop === undefined) return;
    this.state = { ...state, stop: { ...state.stop, isForced: true } };
    this.stopTransfers();
  }

  /** Moves a stopping attempt to `overdue`. */
  markOverdue(): void {
    if (this.state.kind === 'stopping') this.state = { ...this.state, kind: 'overdue' };
  }

  /** Notes that the handler itself has returned or thrown, so that no durable step starts any more. */
  markHandlerEnded(): void {
    if (this.state.kind !== 'waiting') this.state = { ...this.state, hasHandlerEnded: true };
  }

  /** Notes that the handler's middleware and steps are done too. An attempt that was reported as overdue stays `ended`. */
  markReturned(): void {
    const { state } = this;
    if (state.kind === 'waiting') return;
    if (state.kind === 'ended') this.state = { ...state, isOverdue: false };
    else this.state = { kind: 'returned', start: state.start, stop: state.stop, hasHandlerEnded: true };
  }

  /** Moves the attempt to `ended`, and stops its transfers. */
  markEnded(): void {
    const { kind, start, stop, hasHandlerEnded } = this.state;
    if (kind === 'ended') return;
    this.state = { kind: 'ended', start, stop, hasHandlerEnded, isOverdue: kind === 'overdue' };
    this.stopTransfers();
    this.durableRun?.state.wake();
  }

  /** Aborts the attempt's signal. Only the first reason is kept. */
  abort(message: string, code: AbortReason['code'] = 'ended'): void {
    if (this.abortReason !== undefined) return;
    this.abortReason = { message, code };
    if (this.controller !== undefined) abortInAttempt(this, this.controller, this.abortReason);
    this.abortListener?.();
    this.durableRun?.state.wake();
  }
}
