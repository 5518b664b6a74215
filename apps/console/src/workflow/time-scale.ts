import { totalMs, type Interval, type Span } from './step-spans.js';

const MIN_PAUSE_MS = 10_000;
/** How wide a pause is drawn, relative to all the time outside of pauses. */
const PAUSE_SHARE = 0.25;
const MAX_PAUSES = 4;

export interface TimeScale extends Interval {
  /** The periods that are drawn shorter than they were. */
  readonly pauses: readonly Interval[];
  /** A time's position on the axis, from 0 to 100. */
  readonly percentAt: (timeMs: number) => number;
}

/**
 * Returns an axis that covers the spans, of which there must be at least one. A period in which nothing ran is
 * shortened if it is longer than all the work. Otherwise a retry on the next morning would reduce every bar to a line.
 */
export function timeScale(spans: readonly Span[]): TimeScale {
  const fromMs = spans.reduce((min, span) => Math.min(min, span.fromMs), Infinity);
  const toMs = spans.reduce((max, span) => Math.max(max, span.toMs), fromMs + 1);
  const runs = spans.filter(({ attempt }) => attempt).sort((left, right) => left.fromMs - right.fromMs);
  const gaps: Interval[] = [];
  let coveredMs = fromMs;
  for (const run of [...runs, { fromMs: toMs, toMs }]) {
    if (run.fromMs > coveredMs) gaps.push({ fromMs: coveredMs, toMs: run.fromMs });
    coveredMs = Math.max(coveredMs, run.toMs);
  }
  const workMs = toMs - fromMs - totalMs(gaps);
  const pauses = gaps
    .filter((gap) => workMs > 0 && lengthMs(gap) > Math.max(MIN_PAUSE_MS, workMs))
    .sort((left, right) => lengthMs(right) - lengthMs(left))
    .slice(0, MAX_PAUSES);
  const pauseWidthMs = Math.min(PAUSE_SHARE * (toMs - fromMs - totalMs(pauses)), ...pauses.map(lengthMs));
  const drawnMs = (timeMs: number) =>
    pauses.reduce((drawn, pause) => {
      const passed = Math.min(1, Math.max(0, (timeMs - pause.fromMs) / lengthMs(pause)));
      return drawn - passed * (lengthMs(pause) - pauseWidthMs);
    }, timeMs - fromMs);
  return { fromMs, toMs, pauses, percentAt: (timeMs) => (100 * drawnMs(timeMs)) / drawnMs(toMs) };
}

export function lengthMs({ fromMs, toMs }: Interval): number {
  return toMs - fromMs;
}
