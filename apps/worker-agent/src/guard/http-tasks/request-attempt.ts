import type { CancelTimer } from '@synod/base';
import type { AttemptDirectory } from '../../shared/storage/data-directory.js';
import type {
  AttemptEnding,
  AttemptProcess,
  AttemptSnapshot,
  RequestOrder,
  StartOrder,
  StopOrder,
} from '../../shared/protocol/guard-protocol.js';
import { messageOf } from '../../shared/platform/platform.js';
import type { AttemptModules } from '../execution/attempt.js';
import type { AttemptListener, GuardedWork } from '../execution/guarded-work.js';
import { withPendingValues } from '../execution/pending-values.js';

/** The outcome of an HTTP request. */
export interface RequestOutcome {
  /** `lost` means that this host's proxy is unusable, and that the request was not sent. */
  readonly outcome: 'succeeded' | 'failed' | 'timedOut' | 'lost';
  /** Why the request failed. Empty on success. */
  readonly message: string;
  /** The response as base64-encoded JSON. Empty if there was no response. */
  readonly result: string;
  /** Whether a secret was masked in the result. Set if the job has secrets. */
  readonly resultMasked?: boolean;
  /** Set if the request failed, and the job should run again after this time without using up a try. */
  readonly snoozeMs?: number;
}

/** Sends HTTP requests. When `signal` aborts, the connection closes at once and the returned outcome is ignored. */
export interface Requester {
  /** Creates the attempt's directory. */
  prepare(order: StartOrder): void;
  send(order: StartOrder & { readonly request: RequestOrder }, signal: AbortSignal): Promise<RequestOutcome>;
}

/**
 * Runs one attempt of an HTTP job. The request is sent from the guard, the agent's watchdog process that also
 * supervises command jobs. The guard aborts the request when the lease expires, the job is cancelled, or the agent
 * dies. Aborting closes the connection at once. The server may still act on a request that it has already received,
 * unless it checks the fencing token.
 */
export class GuardedRequest implements GuardedWork {
  readonly #abort = new AbortController();
  #process: AttemptProcess | null = null;
  #ending: AttemptEnding | null = null;
  #stop: StopOrder | undefined;
  #resolveEnded: () => void = () => undefined;
  readonly untilEnded = new Promise<void>((resolve) => (this.#resolveEnded = resolve));

  constructor(
    readonly order: StartOrder & { readonly request: RequestOrder },
    readonly files: AttemptDirectory,
    readonly modules: AttemptModules & { readonly requests?: Requester },
    readonly listener: AttemptListener,
  ) {}

  get ended(): boolean {
    return this.#ending !== null;
  }

  snapshot(): AttemptSnapshot {
    const { key, jobId, attempt, fencingToken, leaseMs } = this.order;
    return { key, jobId, attempt, fencingToken, leaseMs, process: this.#process, ending: this.#ending };
  }

  async run(): Promise<void> {
    const ending = withPendingValues(await this.#end(), this.order);
    this.#ending = ending;
    try {
      this.modules.host.writeFile(this.files.endedFile, ending);
    } catch (error) {
      this.modules.log.error({ key: this.order.key, error: messageOf(error) }, 'an ending could not be written');
    }
    this.listener.ended(this.order.key, ending);
    this.#resolveEnded();
  }

  stop(order: StopOrder): void {
    if (this.ended) return;
    this.#stop ??= order;
    this.#abort.abort();
  }

  async #end(): Promise<AttemptEnding> {
    const { requests, clock } = this.modules;
    let timeout: CancelTimer | undefined;
    try {
      if (this.#stop !== undefined) return this.#ended({ ...this.#stop, result: '' });
      if (requests === undefined)
        return this.#ended({ outcome: 'failed', message: 'this guard makes no requests', result: '' });
      requests.prepare(this.order);
      timeout = this.#announce(clock.wallMs());
      const outcome = await requests.send(this.order, this.#abort.signal);
      const stopped = this.#stopped();
      if (stopped === undefined && outcome.outcome === 'lost') return { ...this.#ended(outcome), errorType: 'notSent' };
      return this.#ended(stopped ?? outcome);
    } catch (error) {
      const lost = { outcome: 'lost', message: `the guard failed: ${messageOf(error)}`, result: '' } as const;
      return {
        ...this.#ended(this.#stopped() ?? lost),
        ...(this.#stop === undefined ? { errorType: 'hostFailed' } : {}),
      };
    } finally {
      timeout?.();
    }
  }

  #stopped():
    | { readonly outcome: StopOrder['outcome']; readonly message: string; readonly result: string }
    | undefined {
    return this.#stop === undefined ? undefined : { ...this.#stop, result: '' };
  }

  /** Records and reports the start, then starts the timeout. Returns a function that cancels the timeout. */
  #announce(startedAtMs: number): CancelTimer | undefined {
    const { key, jobId, attempt, fencingToken, leaseMs, queue, timeoutMs } = this.order;
    this.#process = { key, jobId, attempt, fencingToken, leaseMs, queue, pid: 0, identity: '', startedAtMs };
    this.modules.host.writeFile(this.files.startedFile, this.#process);
    this.listener.started(this.#process);
    if (timeoutMs === 0) return undefined;
    const message = `it ran longer than ${timeoutMs} ms`;
    return this.modules.timers.after(timeoutMs, () => this.stop({ outcome: 'timedOut', message, immediate: true }));
  }

  #ended(
    how: Pick<AttemptEnding, 'outcome' | 'message' | 'snoozeMs' | 'resultMasked'> & { readonly result: string },
  ): AttemptEnding {
    return {
      outcome: how.outcome,
      message: how.message,
      exitCode: null,
      signal: '',
      startedAtMs: this.#process?.startedAtMs ?? null,
      finishedAtMs: this.modules.clock.wallMs(),
      ...(how.result === '' ? {} : { result: how.result }),
      ...(how.resultMasked === undefined ? {} : { resultMasked: how.resultMasked }),
      ...(how.snoozeMs === undefined ? {} : { snoozeMs: how.snoozeMs }),
    };
  }
}
