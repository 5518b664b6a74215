// Only an attempt's worker can append to its log. A row from elsewhere replaces the output of the job's finished
// attempts with a copy that has the row.
import type { Job, SynodClient } from '../../index.js';
import { GAP, isJobState, lacksAttempts, lineOfRow, readLines, readRows } from './log-lines.js';

/** Each late row writes the whole log to the cluster again. */
const MAX_REWRITTEN_BYTES = 64 * 1024;

/**
 * Adds a row to the job's last finished attempt, and returns the number of rows. Returns undefined if there is no such
 * attempt, or if the log is too long or incomplete. Rejects with `aborted` if the job has changed since it was read.
 */
export async function addLateRow(client: SynodClient, job: Job, row: string): Promise<number | undefined> {
  const { jobId, revision } = job;
  const finished = job.attempts.filter(({ finishedAtMs }) => finishedAtMs !== undefined);
  const logs = await Promise.all(finished.map((attempt) => readLines(client, jobId, attempt)));
  const last = logs.at(-1);
  // Missing lines may still be on their worker, and a copy without them would lose them for good.
  if (!last || lacksAttempts(finished) || logs.flat().includes(GAP)) return undefined;
  // The notes about an attempt's outcome must stay at the end of its log.
  last.splice(last.findLastIndex((line) => !isJobState(line)) + 1, 0, lineOfRow(row));
  if (Buffer.byteLength(logs.flat().join('\n')) > MAX_REWRITTEN_BYTES) return undefined;

  const attempts = finished.map((attempt, index) => {
    const lines = logs[index] ?? [];
    return { ...attempt, stdoutTail: Buffer.from(lines.map((line) => `${line}\n`).join('')), outputCleared: true };
  });
  const keptOutput = attempts.map(({ attempt, stdoutTail, stderrTail }) => ({
    attempt,
    stdout: stdoutTail,
    stderr: stderrTail,
  }));
  await client.change(jobId, { clearOutput: true, keptOutput, ifRevision: revision });
  return (await readRows(client, { jobId, attempts }, undefined)).length;
}
