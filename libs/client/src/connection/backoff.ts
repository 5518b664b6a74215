import { backoffMs, sleep } from '@synod/base';
import type { Random, Timers } from '@synod/base';

const FIRST_PAUSE_MS = 25;
const LONGEST_PAUSE_MS = 1_000;
const JITTER: Random = { nextUint32: () => Math.floor(Math.random() * 2 ** 32) };

/** Exponential backoff between retries. The delay doubles from 25 ms to 1 s, and jitter shortens it by up to half. */
export class Backoff {
  private failures = 0;

  constructor(private readonly timers: Timers) {}

  reset(): void {
    this.failures = 0;
  }

  /** Waits for the next delay, clamped to `atLeastMs` and `atMostMs`. Resolves immediately when `signal` aborts. */
  pause({ atLeastMs = 0, atMostMs = Infinity, signal }: PauseOptions = {}): Promise<void> {
    this.failures += 1;
    const delayMs = backoffMs(this.failures, FIRST_PAUSE_MS, LONGEST_PAUSE_MS, JITTER);
    return sleep(this.timers, Math.min(Math.max(delayMs, atLeastMs), atMostMs), signal);
  }
}

interface PauseOptions {
  readonly atLeastMs?: number;
  readonly atMostMs?: number;
  readonly signal?: AbortSignal | undefined;
}
