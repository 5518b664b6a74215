// An attempt's log has a line for each row of `job.log`, for each progress update, and for this backend's own notes.
import { setTimeout as sleep } from 'node:timers/promises';
import { readProgressLine, type Attempt, type Job, type SynodClient } from '../../index.js';
import { warn } from '../errors.js';
import { textOf, type RowLine } from './envelope.js';

export const LOCK_EXPIRED = "[bullmq] The job's lock expired before the job was finished.";
export const NOT_STARTED = '[bullmq] The worker gave the job back without starting it.';

/** Stands for lines that are gone. It counts as a row, so that it is dropped together with the rows before it. */
export const GAP = '[bullmq] Some lines may be missing here.';

export const clearedNote = (keptRows: number) =>
  `[bullmq] The earlier rows are cleared, except for the last ${keptRows}.`;
const CLEARED = /^\[bullmq\] The earlier rows are cleared, except for the last (\d+)\.$/;

export const backOffNote = (delayMs: number) => `[bullmq] The next attempt follows in ${delayMs} ms.`;
const BACK_OFF = /(?<=^|\n)\[bullmq\] The next attempt follows in ([\d.]+) ms\.\n$/;

/** How much of an attempt's log its record keeps. */
const TAIL_BYTES = 4_096;
/** How much of an attempt's log its worker keeps. */
const WORKER_LOG_BYTES = 256 * 1024;
/** This many characters fit into a line however they are quoted. */
const CUT_ROW_CHARACTERS = 40_000;

const CUT_NOTE = ' [bullmq] The rest of this row is cut.';
/** How long after an attempt's end the archive may still be copying its log, and how often a reader looks again. */
const COPY_MS = 5_000;
const COPY_CHECK_MS = 100;

type Logged = Pick<Job, 'jobId' | 'attempts'>;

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
  // Programs also pass errors and numbers, which Redis stores as text.
  const text = String(row);
  const line = /^("|\[progress |\[bullmq\] )|\n/.test(text) ? JSON.stringify(text) : text;
  if (Buffer.byteLength(line) < WORKER_LOG_BYTES) return line;
  warn('On Synod, a log row of 256 KiB or more is cut to its first 40,000 characters. Log a summary instead.');
  return lineOfRow(text.slice(0, CUT_ROW_CHARACTERS) + CUT_NOTE);
}

/** Whether a line is a progress update or a note that the job's counters are read from. */
export function isJobState(line: string): boolean {
  if (line.startsWith('[bullmq] ')) return line !== GAP && !CLEARED.test(line);
  return readProgressLine(line) !== undefined;
}

/** Whether the attempt's worker has vanished without saying what the processor had last reported. */
export function isUnreported({ state, startedAtMs, message, stdoutTail, outputCleared }: Attempt): boolean {
  if (state !== 'lost' || startedAtMs === undefined || outputCleared) return false;
  return stdoutTail.length === 0 && message !== 'drained';
}

/** Whether the attempt's record has all of its log. */
export function isInRecord(attempt: Attempt): boolean {
  if (attempt.outputCleared) return true;
  return attempt.finishedAtMs !== undefined && attempt.stdoutTail.length < TAIL_BYTES && !isUnreported(attempt);
}

/** Whether the record has dropped attempts that may have had rows. */
export function lacksAttempts([oldest]: readonly Attempt[]): boolean {
  return oldest !== undefined && oldest.attempt > 1 && !oldest.outputCleared;
}

/** Returns the whole lines in the attempt's record. */
export function recordedLines(attempt: Attempt): string[] {
  const lines = textOf(attempt.stdoutTail).split('\n');
  return lines.slice(isInRecord(attempt) ? 0 : 1, -1);
}

/** Returns the whole lines that are kept of an attempt's log, with {@link GAP} in place of the others. */
export async function readLines(client: SynodClient, jobId: string, attempt: Attempt): Promise<string[]> {
  if (isInRecord(attempt)) return recordedLines(attempt);
  const pieces: Uint8Array[][] = [[]];
  for await (const { stream, data, truncated } of client.logs(jobId, { attempt: attempt.attempt })) {
    if (stream !== 'stdout') continue;
    if (truncated) pieces.push([]);
    pieces.at(-1)?.push(data);
  }
  const lines = pieces.flatMap((piece, index) => {
    const whole = textOf(Buffer.concat(piece)).split('\n').slice(0, -1);
    // After a gap, the first line may lack its start.
    return index === 0 ? whole : [GAP, ...whole.slice(1)];
  });
  // A copy that was broken off just stops, so only the record shows that its end is missing.
  const { stdoutTail } = attempt;
  const lastPiece = Buffer.concat(pieces.at(-1) ?? []);
  const hasEnd = lastPiece.subarray(lastPiece.length - stdoutTail.length).equals(stdoutTail);
  return isUnreported(attempt) || !hasEnd ? [...lines, GAP] : lines;
}

/** Like {@link readLines}, but waits for the archive, which serves a log only once it has all of it. */
async function readCopiedLines(client: SynodClient, jobId: string, attempt: Attempt): Promise<string[]> {
  const mayBeCopied = attempt.state !== 'lost' && !isInRecord(attempt);
  const untilMs = mayBeCopied ? Math.min(attempt.finishedAtMs ?? 0, Date.now()) + COPY_MS : 0;
  for (;;) {
    const lines = await readLines(client, jobId, attempt);
    if (!lines.includes(GAP) || Date.now() >= untilMs) return lines;
    await sleep(COPY_CHECK_MS);
  }
}

/** Returns the lines of each attempt. */
export async function readLogs(client: SynodClient, { jobId, attempts }: Logged): Promise<string[][]> {
  const logs = await Promise.all(attempts.map((attempt) => readCopiedLines(client, jobId, attempt)));
  if (lacksAttempts(attempts)) logs[0]?.unshift(GAP);
  return logs;
}

/** Returns the rows that have not been cleared, and the gaps between them. A late row follows the lines of its attempt. */
export async function readRowLines(client: SynodClient, job: Logged, lateRows: readonly RowLine[]): Promise<RowLine[]> {
  const logs = await readLogs(client, job);
  const logged = job.attempts.flatMap(({ attempt }, index) => (logs[index] ?? []).map((line) => ({ attempt, line })));
  const rows: RowLine[] = [];
  for (const row of [...logged, ...lateRows].sort((left, right) => left.attempt - right.attempt)) {
    const keptRows = CLEARED.exec(row.line)?.[1];
    if (keptRows !== undefined) rows.splice(0, rows.length - Number(keptRows));
    else if (!isJobState(row.line)) rows.push(row);
  }
  return rows;
}

/** Returns a job's rows, or the last `keepLogs` of them. {@link GAP} stands wherever some may be missing. */
export async function readRows(
  client: SynodClient,
  job: Logged,
  lateRows: readonly RowLine[],
  keepLogs: number | undefined,
): Promise<string[]> {
  const lines = (await readRowLines(client, job, lateRows)).slice(-(keepLogs || Infinity)).map(({ line }) => line);
  if (lines.includes(GAP)) {
    warn(
      "Some of a job's log rows may be missing. Synod keeps the rows of the last 16 attempts, and loses those that it " +
        "couldn't copy from their worker, as after a crash or without a log archive. " +
        'Set keepLogs, or keep rows that you need in your database.',
    );
  }
  return lines.map((line) => (/^".*"$/s.test(line) ? (JSON.parse(line) as string) : line));
}
