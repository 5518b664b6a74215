import { isFinal, type Job } from '@synod/client';
import { statusText } from '../output/explanation-text.js';
import type { CliSession } from '../session/session.js';
import { pause } from './watch.js';

/** Between two looks at what is waited for, at the most: the first ones come sooner. */
const LONGEST_PAUSE_MS = 10_000;
/** A command that has put out so much without a word of its progress has none. */
const QUIET_BYTES = 4 * 1_024 * 1_024;

/**
 * Resolves with `ended`. Should that take long, people are told on stderr what it waits for: what `look` says, and again whenever it says something
 * else. Programs that read JSON or YAML are told nothing.
 */
export function reportWhileWaiting<Result>(
  session: CliSession,
  ended: Promise<Result>,
  poll: () => Promise<string | undefined>,
): Promise<Result> {
  const nothing = (): void => undefined;
  if (!session.structured) void reportStatus(session, ended.then(nothing, nothing), poll);
  return ended;
}

async function reportStatus(
  session: CliSession,
  over: Promise<void>,
  poll: () => Promise<string | undefined>,
): Promise<void> {
  let isOver = false;
  void over.then(() => (isOver = true));
  let lastReported: string | undefined;
  for (let pauseMs = session.io.quietMs; ; pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS)) {
    await pause(pauseMs, over);
    // An outage is told of by the connection; the next look finds out more.
    const text = await poll().catch(() => undefined);
    if (isOver) return;
    if (text !== undefined && text !== lastReported) session.note((lastReported = text));
  }
}

/** How a job stands, with its id; undefined when it has ended, or runs and `isSeen`: whoever sees its output needs no word that it runs. */
export async function jobStatusLine(
  { client }: CliSession,
  jobId: string,
  isSeen = (): boolean => false,
): Promise<string | undefined> {
  const found = await client.explain(jobId);
  if (isFinal(found.state) || (isSeen() && found.state === 'running')) return undefined;
  return `job ${jobId}: ${statusText(found)}`;
}

/** Resolves with the job when it has `ended`; meanwhile people are told how it stands, and how far it says it is. */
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
