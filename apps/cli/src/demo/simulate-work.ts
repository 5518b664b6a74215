import { setTimeout as pause } from 'node:timers/promises';

/** Waits for between half of `meanMs` and one and a half times as long. */
export function simulateWork(meanMs: number, signal: AbortSignal): Promise<void> {
  return pause(meanMs * (0.5 + Math.random()), undefined, { signal });
}
