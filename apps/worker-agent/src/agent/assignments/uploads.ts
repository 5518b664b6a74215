import type { AttemptEnding, StopOrder, ValuesToStore } from '../../shared/protocol/guard-protocol.js';
import { joinMessages } from '../../shared/output/append-note.js';
import type { ValueStorer } from '../values/value-storer.js';
import type { ReportedEnding } from '../../shared/reports/attempt-report.js';
import type { HeldAttempt } from './held-attempt.js';

export interface UploadsModules {
  readonly storer: Pick<ValueStorer, 'store'>;
  onEnded(held: HeldAttempt, ending: ReportedEnding): void;
}

/**
 * Tracks the attempts whose outputs or result are being stored. Such an attempt still counts as running. The guard keeps
 * its ending until it is reported, so an agent that restarts begins the uploads again.
 */
export class Uploads {
  readonly #running = new Map<HeldAttempt, { readonly abort: AbortController; readonly pending: AttemptEnding }>();
  #isClosed = false;

  constructor(readonly modules: UploadsModules) {}

  isRunning(held: HeldAttempt): boolean {
    return this.#running.has(held);
  }

  /** Starts the uploads, unless they are running already. */
  start(held: HeldAttempt, pending: AttemptEnding, toStore: ValuesToStore): void {
    if (this.#isClosed || this.#running.has(held)) return;
    const abort = new AbortController();
    this.#running.set(held, { abort, pending });
    if (held.stop !== undefined) return this.stop(held, held.stop);
    void this.modules.storer.store(held.ref, pending, toStore, abort.signal).then((ending) => {
      if (abort.signal.aborted) return;
      this.#running.delete(held);
      this.modules.onEnded(held, ending);
    });
  }

  /** Ends the attempt with the order's outcome, if its uploads are running. */
  stop(held: HeldAttempt, { outcome, message, causedByHost }: StopOrder): void {
    const running = this.#running.get(held);
    if (running === undefined) return;
    this.#running.delete(held);
    running.abort.abort();
    const { result: _result, ...ending } = running.pending;
    const cause = joinMessages(`${message} before its outputs or result were stored`, ending.toStore?.message ?? '');
    this.modules.onEnded(held, {
      ...ending,
      outcome,
      message: cause,
      exitCode: null,
      ...(causedByHost && { causedByHost }),
    });
  }

  /** Aborts all uploads, and leaves their attempts to the next agent. No callback follows. */
  close(): void {
    this.#isClosed = true;
    for (const { abort } of this.#running.values()) abort.abort();
  }
}
