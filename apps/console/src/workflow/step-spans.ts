import type { Step, StepTimes } from '../api/types.js';

export interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A period in which a step ran an attempt or, without `attempt`, waited. */
export interface Span extends Interval {
  readonly attempt?: StepTimes['attempts'][number];
}

/**
 * Divides a step's life into attempts and waits. The step waits from its turn until it finishes, whenever no attempt
 * runs. So the time between a failure and a manual retry of the workflow is no wait.
 */
export function spansOf(times: StepTimes | undefined, nowMs: number): Span[] {
  if (times === undefined) return [];
  const { readyAtMs, finishedAtMs, attempts } = times;
  const spans: Span[] = [];
  let idleFromMs = Number(readyAtMs ?? Infinity);
  for (const attempt of attempts) {
    const fromMs = Number(attempt.startedAtMs);
    const toMs = Math.max(fromMs, Number(attempt.finishedAtMs ?? nowMs));
    if (fromMs > idleFromMs) spans.push({ fromMs: idleFromMs, toMs: fromMs });
    spans.push({ fromMs, toMs, attempt });
    idleFromMs = Math.max(idleFromMs, toMs);
  }
  const endMs = Number(finishedAtMs ?? nowMs);
  const endedWithAttempt = finishedAtMs !== undefined && attempts.at(-1)?.state === times.state;
  if (endMs > idleFromMs && !endedWithAttempt) spans.push({ fromMs: idleFromMs, toMs: endMs });
  return spans;
}

export function totalMs(intervals: readonly Interval[]): number {
  return intervals.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
}

/**
 * The names of the steps that determined the workflow's duration: the step that finished last or is unfinished, the
 * dependency that it waited for longest, and so on. The path leads through skipped steps, but doesn't include them.
 */
export function criticalPath(
  steps: readonly Pick<Step, 'name' | 'needs' | 'stage'>[],
  times: ReadonlyMap<string, StepTimes>,
): Set<string> {
  const hadTurn = (name: string) => times.get(name)?.readyAtMs !== undefined;
  const endsMs = new Map<string | undefined, number>();
  const endOf = (name: string | undefined) => endsMs.get(name) ?? 0;
  const latest = (names: readonly string[]) =>
    names.reduce((best, name) => (endOf(name) >= endOf(best) ? name : best), names[0]);

  const inOrder = steps.toSorted((left, right) => left.stage - right.stage);
  const lastNeeds = new Map<string, string | undefined>();
  for (const { name, needs } of inOrder) {
    const lastNeed = latest(Object.keys(needs));
    lastNeeds.set(name, lastNeed);
    endsMs.set(name, hadTurn(name) ? Number(times.get(name)?.finishedAtMs ?? Infinity) : endOf(lastNeed));
  }
  const path = new Set<string>();
  const last = latest(inOrder.map(({ name }) => name).filter(hadTurn));
  for (let name = last; name !== undefined; name = lastNeeds.get(name)) if (hadTurn(name)) path.add(name);
  return path;
}
