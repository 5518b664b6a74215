import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { ExecTask } from '@synod/jobs';
import type { DirectoryPreparer, PreparationFailure } from '../preparation/directory-preparer.js';
import type { AttemptSpool } from '../storage/spool-records.js';
import type { AssignedSpec } from './assigned-spec.js';
import { endReport, NO_TAILS, type ReportedEnding } from '../../shared/reports/attempt-report.js';
import { spooled, type HeldAttempt } from './held-attempt.js';

export interface PreparationsModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly spool: Pick<AttemptSpool, 'put'>;
  readonly preparer: Pick<DirectoryPreparer, 'prepare'>;
  /** Called when an attempt's files are in place. */
  onPrepared(): void;
  onFailed(held: HeldAttempt, ending: ReportedEnding): void;
}

const INTERRUPTED = notStarted('its agent stopped while it prepared the files');
const NOT_RECORDED = notStarted('its start could not be recorded on disk');

function notStarted(message: string): PreparationFailure {
  return { outcome: 'lost', message, exitCode: null, errorType: 'notStarted' };
}

/**
 * Tracks the attempts whose files are being prepared. Such an attempt still counts as waiting: nothing of its job runs,
 * so it needs no guard, and its lease is checked again before it starts.
 */
export class Preparations {
  readonly #running = new Map<HeldAttempt, { readonly abort: AbortController; readonly cancelTimeout?: CancelTimer }>();

  constructor(readonly modules: PreparationsModules) {}

  isRunning(held: HeldAttempt): boolean {
    return this.#running.has(held);
  }

  /** Starts to prepare an attempt's files. If the job has no timeout, that may take any time. */
  start(held: HeldAttempt, task: ExecTask, spec: AssignedSpec): void {
    const timeoutMs = spec.startToCloseTimeoutMs;
    const abort = new AbortController();
    const message = `preparing its files took longer than ${timeoutMs} ms`;
    const timeOut = () => this.#fail(held, { outcome: 'timedOut', message, exitCode: null });
    const timeout = timeoutMs === 0 ? {} : { cancelTimeout: this.modules.timers.after(timeoutMs, timeOut) };
    this.#running.set(held, { abort, ...timeout });
    void this.#prepare(held, task, spec, abort.signal).then((failure) => {
      if (abort.signal.aborted) return;
      if (failure !== undefined) return this.#fail(held, failure);
      this.stop(held);
      held.prepared = true;
      this.modules.onPrepared();
    });
  }

  /** Stops preparing the attempt's files, if that is in progress. No callback follows. */
  stop(held: HeldAttempt): void {
    const running = this.#running.get(held);
    if (running === undefined) return;
    this.#running.delete(held);
    running.cancelTimeout?.();
    running.abort.abort();
  }

  stopAll(): void {
    for (const held of this.#running.keys()) this.stop(held);
  }

  /**
   * While the files are prepared, the spool holds the report that the next agent sends if this one dies. It says that
   * the command never started, so even an at-most-once job runs again. The report must be gone before that is untrue.
   */
  async #prepare(
    held: HeldAttempt,
    task: ExecTask,
    spec: AssignedSpec,
    signal: AbortSignal,
  ): Promise<PreparationFailure | undefined> {
    const { spool, preparer } = this.modules;
    const report = { ...endReport(held.ref, this.#ending(INTERRUPTED), NO_TAILS), finishedAtMs: undefined };
    void spool.put(held.key, { ...spooled(held), report });
    const failure = await preparer.prepare(held.ref, task, signal, spec.storedInputs);
    if (failure !== undefined || signal.aborted) return failure;
    return (await spool.put(held.key, { ...spooled(held), report: undefined })) ? undefined : NOT_RECORDED;
  }

  #fail(held: HeldAttempt, failure: PreparationFailure): void {
    this.stop(held);
    this.modules.onFailed(held, this.#ending(failure));
  }

  #ending(failure: PreparationFailure): ReportedEnding {
    return { signal: '', startedAtMs: null, finishedAtMs: this.modules.clock.wallMs(), ...failure };
  }
}
