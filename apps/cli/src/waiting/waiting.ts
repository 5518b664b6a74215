import { sleep } from '@synod/base';
import { isFinal, type Job } from '@synod/client';
import { systemTimers } from '@synod/observability';
import { statusText } from '../output/explanation-text.js';
import type { CliSession } from '../session/session.js';

/** The longest interval between status polls. The interval starts shorter and doubles up to this value. */
const LONGEST_PAUSE_MS = 10_000;
/**
 * The CLI scans a job's output for progress reports. It stops scanning after this many bytes of output without a
 * report.
 */
const QUIET_BYTES = 4 * 1_024 * 1_024;

/**
 * Waits for `ended` and resolves with its result. During a long wait, calls `poll` periodically for a status text, and
 * prints that text on stderr whenever it changes. Prints nothing with JSON or YAML output.
 */
export function reportWhileWaiting<Result>(
  session: CliSession,
  ended: Promise<Result>,
  poll: () => Promise<string | undefined>,
): Promise<Result> {
  if (session.structured) return ended;
  const reporting = new AbortController();
  void reportStatus(session, reporting.signal, poll);
  return ended.finally(() => reporting.abort());
}

async function reportStatus(
  session: CliSession,
  signal: AbortSignal,
  poll: () => Promise<string | undefined>,
): Promise<void> {
  let lastReported: string | undefined;
  for (let pauseMs = session.io.quietMs; ; pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS)) {
    await sleep(systemTimers, pauseMs, signal);
    if (signal.aborted) return;
    // Ignore a failed poll. The CLI reports an unreachable cluster elsewhere, and the next poll may succeed.
    const text = await poll().catch(() => undefined);
    if (signal.aborted) return;
    if (text !== undefined && text !== lastReported) session.note((lastReported = text));
  }
}

/**
 * Returns a line that describes a job's status to a waiting user. Returns undefined if the job has finished. Also
 * returns undefined for a running job whose output the user is already watching (`isSeen`), unless it has child
 * jobs that are held back.
 */
export async function jobStatusLine(
  { client }: CliSession,
  jobId: string,
  isSeen = (): boolean => false,
): Promise<string | undefined> {
  const found = await client.explain(jobId);
  if (isFinal(found.state) || (isSeen() && found.state === 'running' && found.hindrances.length === 0))
    return undefined;
  // A wait for a signal never ends by itself, so say how to end it.
  const commands = found.hindrances.filter(({ code }) => code === 'signal').map(({ remedy }) => `; run: ${remedy}`);
  const stalled = found.hindrances.find(({ code }) => code === 'scheduleRunStalled');
  return `job ${jobId}: ${statusText(found)}${commands.join('')}${stalled ? `; ${stalled.remedy}` : ''}`;
}

/**
 * Waits for the promise `ended`, and resolves with the finished job. While waiting, shows the user the job's status and
 * the progress that the job reports.
 */
export async function jobEnd(session: CliSession, jobId: string, ended: Promise<Job>): Promise<Job> {
  const over = new AbortController();
  const bar = session.progress(100, 'percent');
  let progress = '';
  const follow = async (): Promise<void> => {
    const marks = session.client.progress(jobId, { signal: over.signal, quietBytes: QUIET_BYTES });
    for await (const { fraction, text } of marks) {
      const percent = Math.round(fraction * 100);
      bar.update(percent, text);
      if (!bar.isShown) progress = `, ${percent}%${text === '' ? '' : `: ${text}`}`;
    }
  };
  let following: Promise<void> | undefined;
  try {
    return await reportWhileWaiting(session, ended, async () => {
      following ??= follow().catch(() => undefined);
      const status = await jobStatusLine(session, jobId);
      return status === undefined ? undefined : status + progress;
    });
  } finally {
    over.abort();
    await following;
  }
}
