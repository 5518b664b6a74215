import { setTimeout as pause } from 'node:timers/promises';

const POLL_INTERVAL_MS = 2;

/** Resolves when `isDone` returns true. The polls are close together, because the wait is part of a measured time. */
export async function pollUntil(isDone: () => Promise<boolean> | boolean): Promise<void> {
  while (!(await isDone())) await pause(POLL_INTERVAL_MS);
}
