import { openSync, readSync } from 'node:fs';
import { withLongDelays } from '@synod/base';
import type { Clock, LogFields, Logger, Timers } from '@synod/base';

/**
 * Builds a monotonic clock that keeps counting while the host is suspended, so that job leases expire on time. It
 * combines two clocks. `awakeMs` is precise, but stops during a suspend. `uptimeMs` keeps counting, but is coarse and
 * may be unavailable (undefined). When `uptimeMs` gets ahead of `awakeMs`, the difference is time spent suspended.
 * `uptimeMs` is read first, so that a delay between the two reads doesn't look like a suspend.
 */
export function suspendAwareClock(awakeMs: () => number, uptimeMs: () => number | undefined): () => number {
  let sleptMs = 0;
  return () => {
    const coarseMs = uptimeMs() ?? 0;
    const nowMs = awakeMs();
    sleptMs = Math.max(sleptMs, coarseMs - nowMs);
    return nowMs + sleptMs;
  };
}

/** The descriptor of /proc/uptime. It stays open because the file is read many times per job. */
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
 * The host's clock. `monotonicMs` is the time since boot, so its readings can be compared between processes. It is
 * defined here, not in a shared library, to keep the agent's small helper process (the guard) free of logging and
 * metrics dependencies.
 */
export const hostClock: Clock = {
  monotonicMs: suspendAwareClock(() => Number(process.hrtime.bigint() / 1_000n) / 1_000, uptimeMs),
  wallMs: () => Date.now(),
};

export const hostTimers: Timers = withLongDelays({
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
  every(intervalMs, callback) {
    const timer = setInterval(callback, intervalMs);
    return () => clearInterval(timer);
  },
});

/** A minimal logger that writes JSON lines in the same format as the other programs. */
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
  // Avoid `instanceof Error`: test runners such as jest use a VM context whose `Error` class differs from Node's.
  const code = typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
  return typeof code === 'string' ? code : '';
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
