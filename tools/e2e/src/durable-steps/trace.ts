export const STEP_COUNT = 5;

interface StepOfAttempt {
  readonly jobId: string;
  readonly attempt: number;
  readonly index: number;
}

/** What `programs/traced-worker.ts` records. A step's value is the number of the attempt that ran its function. */
export type TraceLine =
  | (StepOfAttempt & { readonly event: 'started'; readonly key: string; readonly hangs: boolean })
  | (StepOfAttempt & { readonly event: 'returned'; readonly value: number });

/**
 * Checks one job's lines against the values that its journal has stored, and describes each broken promise.
 *
 * A worker that was frozen may start a step late, because it can't know that another attempt has stored that step
 * meanwhile. What must never happen is that a later attempt runs a stored step, or that the late worker goes on.
 */
export function violationsOf(lines: readonly TraceLine[], stored: readonly number[]): string[] {
  const violations: string[] = [];
  const keys = new Map<number, string>();
  const started = new Set<string>();
  const returned = new Set<string>();
  for (const line of lines) {
    const { jobId, attempt, index } = line;
    const report = (what: string) => violations.push(`${jobId}, attempt ${attempt}, step ${index}: ${what}`);
    if (line.event === 'returned') {
      if (line.value !== stored[index]) report('returned a result that was not stored');
      returned.add(`${attempt}/${index}`);
      continue;
    }
    if (attempt > (stored[index] ?? Infinity)) report('ran again after its result was stored');
    if (started.has(`${attempt}/${index}`)) report('ran twice in one attempt');
    if (index > 0 && !returned.has(`${attempt}/${index - 1}`)) report('started before the step before it had returned');
    if ((keys.get(index) ?? line.key) !== line.key) report('got another key than in an earlier attempt');
    started.add(`${attempt}/${index}`);
    keys.set(index, line.key);
  }
  return violations;
}
