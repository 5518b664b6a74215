// Only a running attempt has a log to write to. A row that comes from elsewhere, such as a `failed` listener, is a late
// row. It is kept in the job's payload, or else in the output of the job's last finished attempt.
import type { Job } from '../../index.js';
import { refuse } from '../errors.js';
import type { Scope } from '../scope.js';
import { encode, type Envelope, type RowLine } from './envelope.js';
import { readEnvelope } from './find.js';
import { stateOf } from './json.js';
import { isJobState, readLogs, readRows } from './log-lines.js';

/** The most output that a change can give a job. */
const KEPT_OUTPUT_MAX_BYTES = 256 * 1024;

/** Adds a row to a job's log, and returns the number of rows. Rejects with `aborted` if the job has changed. */
export async function addLateRow(scope: Scope, job: Job, line: string, keepLogs: number | undefined): Promise<number> {
  const envelope = await readEnvelope(scope, job);
  const { lateRows = [] } = envelope;
  // The payload of a flow's job can't change, and an active job's processor overwrites it with each `updateData`.
  const prefersOutput = job.parent !== undefined || stateOf(job) === 'active';
  const isInOutput = prefersOutput && (await addToOutput(scope, job, line));
  if (!isInOutput) {
    if (job.parent) {
      refuse(
        "Logging from outside to a flow's job that has no finished attempt, or more than 256 KiB of rows,",
        'log the row in its processor',
      );
    }
    const row = { attempt: job.attempts.at(-1)?.attempt ?? 0, line };
    await writeLateRows(scope, job, envelope, [...lateRows, row].slice(-(keepLogs || Infinity)));
  }
  // The row is stored, so a log that can't be counted must not fail the call.
  const earlier = await readRows(scope.client, job, lateRows, keepLogs).catch(() => lateRows);
  return Math.min(earlier.length + 1, keepLogs || Infinity);
}

export function writeLateRows(
  { client }: Scope,
  job: Job,
  envelope: Envelope,
  lateRows: readonly RowLine[],
): Promise<void> {
  const fencingToken = stateOf(job) === 'active' ? job.attempts.at(-1)?.fencingToken : undefined;
  const payload = encode({ ...envelope, lateRows });
  return client.change(job.jobId, { payload, ifRevision: job.revision, ...(fencingToken && { fencingToken }) });
}

/**
 * Appends a row to the output of the job's last finished attempt. Returns false, and changes nothing, if the job has no
 * finished attempt or too much output.
 */
async function addToOutput({ client }: Scope, { jobId, revision, attempts }: Job, line: string): Promise<boolean> {
  const finished = attempts.filter(({ finishedAtMs }) => finishedAtMs !== undefined);
  const logs = await readLogs(client, { jobId, attempts: finished });
  const last = logs.at(-1);
  if (!last) return false;
  // The notes on how an attempt has ended must stay at the end of its log.
  last.splice(last.findLastIndex((other) => !isJobState(other)) + 1, 0, line);
  const keptOutput = finished.map(({ attempt, stderrTail }, index) => ({
    attempt,
    stdout: Buffer.from((logs[index] ?? []).map((kept) => `${kept}\n`).join('')),
    stderr: stderrTail,
  }));
  const bytes = keptOutput.reduce((sum, { stdout, stderr }) => sum + stdout.length + stderr.length, 0);
  if (bytes > KEPT_OUTPUT_MAX_BYTES) return false;
  await client.change(jobId, { clearOutput: true, keptOutput, ifRevision: revision });
  return true;
}
