import type { Queue } from '../api/types.js';
import { timeOf } from '../text/times.js';

/** Whether the queue has a manual or a timed pause. */
export function isPaused({ paused, pausedUntilMs }: Queue): boolean {
  return paused || pausedUntilMs !== undefined;
}

/** Says until when and why a paused queue is paused. */
export function pauseText({ paused, pausedUntilMs, pauseReason }: Queue): string {
  const until = paused || pausedUntilMs === undefined ? '' : ` until ${timeOf(pausedUntilMs)}`;
  return `Paused${until}${pauseReason && `: ${pauseReason}`}`;
}
