import { realTimers } from '../../real-time/timers.js';

/** Resolves in the next turn of the event loop. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTimers.setImmediate(() => resolve()));
}
