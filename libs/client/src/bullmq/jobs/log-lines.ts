// An attempt's log has a line for each row of `job.log`, for each progress update, and for this backend's own notes.
import { readProgressLine, type Attempt, type Job, type SynodClient } from '../../index.js';
import { collect } from '../lists.js';
import { textOf } from './envelope.js';

export const LOCK_EXPIRED = "[bullmq] The job's lock expired before the job was finished.";
export const NOT_STARTED = '[bullmq] The worker gave the job back without starting it.';

export const clearedNote = (keptRows: number) =>
  `[bullmq] The earlier rows are cleared, except for the last ${keptRows}.`;
const CLEARED = /^\[bullmq\] The earlier rows are cleared, except for the last (\d+)\.$/;

export const backOffNote = (delayMs: number) => `[bullmq] The next attempt follows in ${delayMs} ms.`;
const BACK_OFF = /(?<=^|\n)\[bullmq\] The next attempt follows in ([\d.]+) ms\.\n$/;

/** How much of an attempt's log its record keeps. */
const TAIL_BYTES = 4_096;

export function hasNote({ state, stdoutTail }: Attempt, note: string): boolean {
  return state === 'snoozed' && textOf(stdoutTail).endsWith(`${note}\n`);
}

/** Returns the delay that an attempt has asked for, by a back-off or by moving its job. */
export function requestedDelayMs({ snoozeMs, stdoutTail }: Attempt): number | undefined {
  const noted = BACK_OFF.exec(textOf(stdoutTail))?.[1];
  return noted === undefined ? snoozeMs : Number(noted);
}

/** A row is quoted if it has several lines, or could be mistaken for another kind of line. */
export function lineOfRow(row: string): string {
  return /^("|\[progress |\[bullmq\] )|\n/.test(row) ? JSON.stringify(row) : String(row);
}

/** Returns the whole lines that are kept of an attempt's log. */
export async function readLines(client: SynodClient, jobId: string, attempt: Attempt): Promise<string[]> {
  if (attempt.finishedAtMs !== undefined && attempt.stdoutTail.length < TAIL_BYTES) {
    return textOf(attempt.stdoutTail).split('\n').slice(0, -1);
  }
  const output = await collect(client.logs(jobId, { attempt: attempt.attempt }));
  const chunks = output.filter(({ stream }) => stream === 'stdout');
  const lines = textOf(Buffer.concat(chunks.map(({ data }) => data))).split('\n');
  return lines.slice(chunks[0]?.position ? 1 : 0, -1);
}

export async function readRows(
  client: SynodClient,
  { jobId, attempts }: Pick<Job, 'jobId' | 'attempts'>,
): Promise<string[]> {
  const lines = await Promise.all(attempts.map((attempt) => readLines(client, jobId, attempt)));
  const rows: string[] = [];
  for (const line of lines.flat()) {
    const keptRows = CLEARED.exec(line)?.[1];
    if (keptRows !== undefined) rows.splice(0, rows.length - Number(keptRows));
    if (line.startsWith('[bullmq] ') || readProgressLine(line) !== undefined) continue;
    rows.push(/^".*"$/s.test(line) ? (JSON.parse(line) as string) : line);
  }
  return rows;
}
