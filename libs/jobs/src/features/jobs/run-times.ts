import { ChildStates } from '../../model/records/child-states.js';
import type { JobRecord } from '../../model/records/job.js';

/** The time from which the job was allowed to run: its submission, its delayed start time, or its manual retry. */
export function dueAtMs({ spec, submittedAtMs, retriedAtMs }: JobRecord): number {
  return retriedAtMs ?? Math.max(spec.runAtMs ?? 0, submittedAtMs + (spec.delayMs ?? 0));
}

/**
 * When the job's last attempt started. For a workflow or array, when its first child job was assigned to a worker.
 * Undefined until then.
 */
export function startedAtMs(job: JobRecord): number | undefined {
  const { parts, attempts } = job;
  if (parts === undefined) return attempts.at(-1)?.startedAtMs;
  if (parts.startedAtMs !== undefined) return parts.startedAtMs || undefined;
  // The start was not recorded below feature level 10. The closest known time is when the parent became due.
  const { running, succeeded, failed } = new ChildStates(parts.size, parts.states).counts;
  return running + succeeded + failed > 0 ? dueAtMs(job) : undefined;
}

/** How long the job's last attempt ran, or a workflow or array as a whole. Undefined unless it started and finished. */
export function durationMs(job: JobRecord): number | undefined {
  const fromMs = startedAtMs(job);
  const toMs = job.parts === undefined ? job.attempts.at(-1)?.finishedAtMs : job.finishedAtMs;
  return fromMs === undefined || toMs === undefined ? undefined : Math.max(0, toMs - fromMs);
}
