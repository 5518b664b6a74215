import { openSync, readSync } from 'node:fs';
import type { Clock, LogFields, Logger, Timers } from '@synod/base';

/**
 * Counts on while the host sleeps, as leases do: `awakeMs` is a clock that stands still then, `uptimeMs` one that doesn't, but has
 * coarse steps (undefined: there is none). The latter is read first, so that no pause between the two is taken for sleep.
 */
export function sleeplessClock(awakeMs: () => number, uptimeMs: () => number | undefined): () => number {
  let sleptMs = 0;
  return () => {
    const coarseMs = uptimeMs() ?? 0;
    const nowMs = awakeMs();
    sleptMs = Math.max(sleptMs, coarseMs - nowMs);
    return nowMs + sleptMs;
  };
}

/** Stays open: it is read many times for each job. */
let uptimeFile: number | undefined;
const uptimeText = Buffer.alloc(64);

function uptimeMs(): number | undefined {
  try {
    uptimeFile ??= openSync('/proc/uptime', 'r');
    const length = readSync(uptimeFile, uptimeText, 0, uptimeText.length, 0);
    return Number.parseFloat(uptimeText.toString('latin1', 0, length)) * 1_000;
  } catch {
    return undefined;
  }
}

/**
 * The guard's own clock, timers and log: it is one process for each agent and stays small, so it loads neither a logging
 * nor a metrics library. `monotonicMs` is the time since the boot, which agent and guard of one host can compare.
 */
export const hostClock: Clock = {
  monotonicMs: sleeplessClock(() => Number(process.hrtime.bigint() / 1_000n) / 1_000, uptimeMs),
  wallMs: () => Date.now(),
};

/** Node fires timers of a longer delay at once, so longer waits are cut into pieces. */
const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;

export const hostTimers: Timers = {
  after: (delayMs, callback) => {
    let handle: NodeJS.Timeout;
    const arm = (remainingMs: number): void => {
      const pieceMs = Math.min(Math.max(remainingMs, 0), MAX_TIMER_DELAY_MS);
      handle = setTimeout(() => (remainingMs > pieceMs ? arm(remainingMs - pieceMs) : callback()), pieceMs);
    };
    arm(delayMs);
    return () => clearTimeout(handle);
  },
  every: (intervalMs, callback) => {
    const handle = setInterval(callback, intervalMs);
    return () => clearInterval(handle);
  },
};

/** JSON lines in the shape of the other processes' logs. */
export function jsonLogger(write: (line: string) => void, bindings: LogFields = {}): Logger {
  const at =
    (level: string) =>
    (fields: LogFields, message: string): void =>
      write(`${JSON.stringify({ level, time: new Date().toISOString(), ...bindings, ...fields, message })}\n`);
  return {
    debug: () => undefined,
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => jsonLogger(write, { ...bindings, ...fields }),
  };
}

/** The `code` of a system error (`ENOENT`), or an empty string. */
export function errnoOf(error: unknown): string {
  // Not by `instanceof`: errors of Node itself are of another realm under some test runners.
  const code = typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
  return typeof code === 'string' ? code : '';
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
