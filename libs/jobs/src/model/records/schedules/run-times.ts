import { ChildStates } from '../workflows/child-states.js';
import type { JobRecord } from '../jobs/job.js';
import { hasEntries } from '../journals/journal.js';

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

/** When a job started and how long it ran, as users see it. Each is undefined until it is known. */
export interface RunTimes {
  readonly startedAtMs: number | undefined;
  readonly durationMs: number | undefined;
}

/**
 * Returns the times that the API reports. A handler with durable steps continues in a new attempt after each wait, so
 * its times span all attempts, waits and rounds since its last manual retry.
 */
export function runTimesOf(job: JobRecord): RunTimes {
  const isDurable = hasEntries(job.journal) || job.journal?.restarts !== undefined;
  if (!isDurable) return { startedAtMs: startedAtMs(job), durationMs: durationMs(job) };
  const fromMs = durableRunStartMs(job);
  const toMs = job.finishedAtMs;
  const isOver = fromMs !== undefined && toMs !== undefined;
  return { startedAtMs: fromMs, durationMs: isOver ? Math.max(0, toMs - fromMs) : undefined };
}

/** A job keeps only its latest attempts. If the first one is gone, the first entry of the journal stands in for it. */
export function durableRunStartMs({ attempts, journal, retriedAtMs, submittedAtMs }: JobRecord): number | undefined {
  if (journal?.startedAtMs !== undefined) return journal.startedAtMs;
  // The retry of a workflow submits a new job for a step, which inherits the earlier attempts and entries.
  const sinceMs = retriedAtMs ?? submittedAtMs;
  const attempt = attempts.find((it) => it.assignedAtMs >= sinceMs && it.startedAtMs !== undefined);
  const entry = journal?.entries.find((it) => it.startedAtMs >= sinceMs);
  const isEntryEarlier = entry !== undefined && entry.attempt < (attempt?.attempt ?? Infinity);
  return isEntryEarlier ? entry.startedAtMs : attempt?.startedAtMs;
}
