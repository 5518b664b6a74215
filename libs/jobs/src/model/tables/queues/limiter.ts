import type { KeyBlock } from '../../records/queues/queue-key.js';
import { MAX_REFILLING_KEYS } from './key-rates.js';
import type { KeyRates } from './key-rates.js';
import { isKeyPaused } from './key-setup.js';
import type { QueueEntry } from './queue-entry.js';
import type { QueueSetup } from './queue-setup.js';

/** A queue or a named limit. Both restrict the starts of jobs by the same rules, in total and for each limit key. */
export interface Limiter {
  /** Undefined for a queue without settings. */
  readonly setup: QueueSetup | undefined;
  /** Undefined for a queue without a limit per key. */
  readonly rates: KeyRates | undefined;
  /** The number of assigned or running jobs. These count against the concurrency limits. */
  readonly running: number;
  runningWithKey(key: string): number;
  /** The queues whose jobs it limits. */
  readonly members: readonly QueueEntry[];
}

/** Returns how many more jobs the limiter's concurrency limit allows, or Infinity. */
export function freePlaces({ setup, running }: Limiter): number {
  const maxRunning = setup?.settings.maxRunning ?? 0;
  return maxRunning === 0 ? Infinity : Math.max(0, maxRunning - running);
}

/** Returns how many more jobs the limiter's rate allows to start at `timeMs`, or Infinity. */
export function freeTokens({ setup, rates }: Limiter, timeMs: number): number {
  const freeBuckets = setup?.settings.ratePerKey === undefined ? Infinity : MAX_REFILLING_KEYS - (rates?.size ?? 0);
  return Math.min(setup?.tokensAt(timeMs) ?? Infinity, freeBuckets);
}

/** Returns how many more jobs with this key the limiter allows to start while `running` of them run, or Infinity. */
export function roomOfKey({ setup, rates }: Limiter, key: string, running: number): number {
  if (setup === undefined || rates === undefined) return Infinity;
  if (isKeyPaused(setup.settingsOfKey(key))) return 0;
  return Math.min(Math.max(0, setup.maxRunningOfKey(key) - running), rates.tokens(key));
}

/** Says why the limiter allows no more jobs with this key to start. Returns undefined if it allows one. */
export function blockOfKey(limiter: Limiter, key: string): KeyBlock | undefined {
  const { setup, rates } = limiter;
  if (setup === undefined || rates === undefined) return undefined;
  if (isKeyPaused(setup.settingsOfKey(key))) return 'keyPaused';
  if (limiter.runningWithKey(key) >= setup.maxRunningOfKey(key)) return 'keyFull';
  return rates.tokens(key) === 0 ? 'keyRateLimited' : undefined;
}
