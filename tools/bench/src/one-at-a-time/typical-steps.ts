import { median } from '../report.js';

/** Something that a process did. */
export interface Step {
  readonly text: string;
  readonly atMs: number;
}

/**
 * Returns the steps that most jobs have, in order, each with its median time since the job's start. A job's steps are
 * those from its start until the next job's. Steps with the same text are told apart by their order within the job.
 * Background work, such as a heartbeat, falls into few jobs and is left out.
 */
export function typicalSteps(steps: readonly Step[], startsMs: readonly number[]): Step[] {
  const ordered = steps.toSorted((a, b) => a.atMs - b.atMs);
  const offsets = new Map<string, number[]>();
  startsMs.forEach((startMs, job) => {
    const endMs = startsMs[job + 1] ?? Infinity;
    const counts = new Map<string, number>();
    for (const { text, atMs } of ordered.filter((step) => step.atMs >= startMs && step.atMs < endMs)) {
      const count = (counts.get(text) ?? 0) + 1;
      counts.set(text, count);
      const key = count === 1 ? text : `${text} (${count})`;
      offsets.set(key, [...(offsets.get(key) ?? []), atMs - startMs]);
    }
  });
  return [...offsets]
    .filter(([, offsetsMs]) => offsetsMs.length > startsMs.length / 2)
    .map(([text, offsetsMs]) => ({ text, atMs: median(offsetsMs) }))
    .sort((a, b) => a.atMs - b.atMs);
}
