import type { KeptOutput } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { refuseOverBudget } from '../backlog/limits.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { redactOutputInAlerts } from '../../services/notifications/redact-alerts.js';

/**
 * Replaces the output of a job's finished attempts with `kept`. Each member removes its archived copies when it sees the
 * event. Returns a refusal if that would add more to the backlog than it has room for.
 */
export function clearOutput(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  kept: readonly KeptOutput[],
): StoredReply | undefined {
  const { jobs, backlog } = state;
  const isCharged = !FINAL_JOB_STATES.has(job.state);
  const growth = isCharged ? growthOf(job, kept) : 0;
  const refusal = growth > 0 ? (refuseOverBudget(state, growth) ?? refuseOverMemory(state, growth)) : undefined;
  if (refusal !== undefined) return refusal;
  if (isCharged) backlog.countAttempts(job, -1);
  jobs.clearOutput(job, kept);
  if (isCharged) backlog.countAttempts(job, 1);
  const { jobId, priority, terms, attempts } = job;
  if (attempts.some((attempt) => attempt.state !== 'succeeded')) redactOutputInAlerts(state, jobId);
  emitJobEvent(entry, job, { type: 'jobChanged', jobId, priority, queue: terms.queue });
  return undefined;
}

function growthOf({ attempts }: JobEntry, kept: readonly KeptOutput[]): number {
  let bytes = 0;
  for (const { stdout, stderr } of kept) bytes += stdout.length + stderr.length;
  for (const { end } of attempts) bytes -= end ? end.stdoutTail.length + end.stderrTail.length : 0;
  return bytes;
}
