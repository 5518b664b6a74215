import { backoffMs, sleep } from '@synod/base';
import type { Random } from '@synod/base';
import { systemTimers } from '@synod/observability';
import { FAILOVER_BACKOFF_INITIAL_MS, FAILOVER_BACKOFF_MAX_MS } from './limits.js';
import { rpcError, RpcError } from './rpc-error.js';

/** The addresses of interchangeable servers. Calls go to the current address until it fails. */
export class AddressRotation {
  readonly addresses: readonly string[];
  #index = 0;

  /** Requires at least one address. Duplicates are dropped. */
  constructor(addresses: readonly string[], startIndex = 0) {
    this.addresses = [...new Set(addresses)];
    if (this.addresses.length === 0) throw new RangeError('an AddressRotation needs an address');
    this.#index = startIndex % this.addresses.length;
  }

  get size(): number {
    return this.addresses.length;
  }

  current(): string {
    return this.addresses[this.#index] as string;
  }

  /** Advances to the next address and returns it. */
  next(): string {
    this.#index = (this.#index + 1) % this.addresses.length;
    return this.current();
  }

  /**
   * Reports that a call to the address `failed` has failed, and returns the address to try next. The rotation advances
   * only if `failed` is still the current address. So when several calls to one address fail together, it advances only
   * once.
   */
  leave(failed: string): string {
    return this.current() === failed ? this.next() : this.current();
  }

  /** Makes this address current, for example because it is the leader's. An unknown address is ignored. */
  prefer(address: string): void {
    const index = this.addresses.indexOf(address);
    if (index >= 0) this.#index = index;
  }
}

export interface FailoverOptions {
  /** How long from now all attempts together may take, in milliseconds. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Whether to try another address after this error. Default: only for status UNAVAILABLE. */
  readonly retryable?: (error: RpcError) => boolean;
  /** The clock, timer and randomness to use. Tests replace them. */
  readonly time?: FailoverTime;
}

export interface FailoverTime {
  monotonicMs(): number;
  /** Resolves after the delay, or as soon as the signal aborts. */
  wait(delayMs: number, signal: AbortSignal | undefined): Promise<void>;
  readonly random: Random;
}

export interface FailoverAttempt {
  readonly address: string;
  /** The number of this try, starting at 1. */
  readonly attempt: number;
  /** The time left in milliseconds, to use as the call's own deadline. */
  readonly deadlineMs: number;
}

/**
 * Calls `fn` with the current address. After each retryable error, calls it again with the next address. It waits only
 * after all addresses have failed, before it starts the next round (see {@link failoverDelayMs}). At the deadline, it rejects
 * with the last error. `fn` must be safe to repeat, because a failed call may have taken effect.
 */
export async function withFailover<T>(
  rotation: AddressRotation,
  fn: (attempt: FailoverAttempt) => Promise<T>,
  options: FailoverOptions,
): Promise<T> {
  const { signal, retryable = isUnavailable, time = systemTime } = options;
  const endsAtMs = time.monotonicMs() + options.deadlineMs;
  for (let attempt = 1; ; attempt += 1) {
    const address = rotation.current();
    try {
      return await fn({ address, attempt, deadlineMs: Math.max(1, endsAtMs - time.monotonicMs()) });
    } catch (error) {
      if (!(error instanceof RpcError) || !retryable(error)) throw error;
      rotation.leave(address);
      const round = Math.floor(attempt / rotation.size);
      const delayMs = attempt % rotation.size === 0 ? failoverDelayMs(round, time.random) : 0;
      if (time.monotonicMs() + delayMs >= endsAtMs) throw error;
      if (delayMs > 0) await time.wait(delayMs, signal);
      if (signal?.aborted === true)
        throw rpcError('CANCELLED', 'CANCELLED', 'The caller cancelled the call.', { cause: error });
    }
  }
}

function isUnavailable(error: RpcError): boolean {
  return error.status === 'UNAVAILABLE';
}

/**
 * Returns how long to wait after all addresses have failed for the `round`-th time. The wait starts at 50 ms and
 * doubles each round, up to 1 s. Jitter then shortens it by up to half.
 */
export function failoverDelayMs(round: number, random: Random): number {
  return Math.round(backoffMs(round, FAILOVER_BACKOFF_INITIAL_MS, FAILOVER_BACKOFF_MAX_MS, random));
}

export const systemTime: FailoverTime = {
  monotonicMs: () => performance.now(),
  wait: (delayMs, signal) => sleep(systemTimers, delayMs, signal),
  random: { nextUint32: () => Math.floor(Math.random() * 2 ** 32) },
};
