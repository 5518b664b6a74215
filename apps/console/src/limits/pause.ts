import type { Queue } from '../api/types.js';
import { timeOf } from '../text/times.js';

/** The fields with which a queue, a named limit or a limit key describes its pause. */
export type Pause = Pick<Queue, 'paused' | 'pausedUntilMs' | 'pauseReason'>;

/** Whether there is a manual or a timed pause. */
export function isPaused({ paused, pausedUntilMs }: Pause): boolean {
  return paused || pausedUntilMs !== undefined;
}

/** Says until when and why something is paused, in a sentence that begins with `start`. */
export function pauseText({ paused, pausedUntilMs, pauseReason }: Pause, start = 'Paused'): string {
  const until = paused || pausedUntilMs === undefined ? '' : ` until ${timeOf(pausedUntilMs)}`;
  return `${start}${until}${pauseReason && `: ${pauseReason}`}`;
}
