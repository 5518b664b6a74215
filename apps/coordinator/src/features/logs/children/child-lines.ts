import type { Clock } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { LinesQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { RpcError } from '@synod/rpc';
import { LINES_MAX, withChildName } from '@synod/wire';
import type { WireGetJobLinesResponseInput, WireLogLineInput } from '@synod/wire';
import { isFinal, lastAttempt } from '../../../kernel/state/job-lookup.js';
import type { ReadChildren } from '../../workflows/index.js';
import { MAX_BUFFERED_PAGES, MAX_RESPONSE_BYTES, readJobLines } from '../job-lines.js';
import type { JobLogs } from '../job-logs.js';
import { invalidCursor, refusePositions } from '../request-errors.js';
import { mayHaveOutput, walkChildren } from './walk-children.js';
import type { Child, Walk } from './walk-children.js';

export interface ChildLinesModules {
  readonly jobLogs: Pick<JobLogs, 'read'>;
  readonly readChildren: ReadChildren;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

/** A place in the output of a workflow or an array: a child job, and byte offsets in one of its attempts. */
interface Place {
  readonly rank: number;
  readonly task: number;
  /** 0 at the start of the child job's output. */
  readonly attempt: number;
  readonly stdout: number;
  readonly stderr: number;
}

const START: Place = { rank: 0, task: 0, attempt: 0, stdout: 0, stderr: 0 };
const CURSOR = /^\d{1,7}-\d{1,7}-\d{1,9}-\d{1,15}-\d{1,15}$/;

/** A page ends after this long, because the lines of a large array may be spread thinly over a million tasks. */
export const PAGE_DURATION_MS = 1_000;

/** Reads one page of the lines of a workflow or an array: the lines of its child jobs, one child after another. */
export async function readChildLines(
  { jobLogs, readChildren, clock }: ChildLinesModules,
  parent: JobRecord,
  query: LinesQuery,
  signal: AbortSignal,
): Promise<WireGetJobLinesResponseInput> {
  const { backwards, count, cursor } = query;
  refusePositions(parent, query.place);
  const ended = isFinal(parent);
  // A client that pages by positions doesn't know cursors, and would get the first page again and again.
  if (query.hasPosition && cursor === '') return { stdout: {}, stderr: {}, ended };
  const edge = backwards ? { ...START, rank: parent.parts?.size ?? 0 } : START;
  const start = cursor === '' ? edge : placeOf(cursor);
  const deadlineMs = clock.monotonicMs() + PAGE_DURATION_MS;
  const pages: WireLogLineInput[][] = [];
  const page = { reached: start, lines: 0, characters: 0, truncated: false, more: false };
  for await (const child of walkChildren(readChildren, parent, walkFrom(start, backwards))) {
    const isFull = page.lines >= count || page.characters >= MAX_RESPONSE_BYTES || clock.monotonicMs() >= deadlineMs;
    // The first child is always read, so that each page makes progress.
    page.more = signal.aborted || (isFull && page.reached !== start);
    if (page.more) break;
    const found = await linesOfChild(jobLogs, child, start, { ...query, count: count - page.lines }, signal);
    if (found.lines.length > 0) pages.push(found.lines);
    page.lines += found.lines.length;
    page.characters += found.lines.reduce((sum, { text = '' }) => sum + text.length, 0);
    page.truncated ||= found.truncated;
    page.reached = found.stoppedAt ?? { ...START, rank: child.rank, task: (child.task ?? 0) + (backwards ? 0 : 1) };
    page.more = found.stoppedAt !== undefined;
    if (page.more) break;
  }
  const { reached, truncated, more } = page;
  return {
    lines: (backwards ? pages.reverse() : pages).flat(),
    stdout: { truncated },
    stderr: { truncated },
    ended,
    more,
    fromCursor: cursorOf(backwards ? reached : start),
    toCursor: cursorOf(backwards ? start : reached),
  };
}

/** Streams `query.count` lines of a workflow or an array as plain text, each after the name of its child job. */
export async function* childLinesAsText(
  modules: ChildLinesModules,
  parent: JobRecord,
  query: LinesQuery,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const buffered: Uint8Array[] = [];
  for (let { cursor, count } = query; count > 0 && buffered.length < MAX_BUFFERED_PAGES && !signal.aborted;) {
    const page = await readChildLines(modules, parent, { ...query, cursor, count: Math.min(count, LINES_MAX) }, signal);
    const { lines = [] } = page;
    const text = Buffer.concat(lines.map((line) => withChildName(line.part ?? '', Buffer.from(`${line.text}\n`))));
    if (!query.backwards) yield text;
    else if (text.length > 0) buffered.unshift(text);
    if (page.more !== true) break;
    cursor = (query.backwards ? page.fromCursor : page.toCursor) ?? '';
    count -= lines.length;
  }
  yield* buffered;
}

interface ChildPage {
  readonly lines: WireLogLineInput[];
  readonly truncated: boolean;
  /** Where to continue, if the child job has more output. */
  readonly stoppedAt?: Place;
}

async function linesOfChild(
  jobLogs: ChildLinesModules['jobLogs'],
  { rank, task = 0, name, job }: Child,
  start: Place,
  query: LinesQuery,
  signal: AbortSignal,
): Promise<ChildPage> {
  const { backwards } = query;
  const isAtStart = rank === start.rank && task === start.task;
  const isBeyondStart = rank === start.rank && (backwards ? task > start.task : task < start.task);
  const isResumed = isAtStart && start.attempt > 0;
  if (isBeyondStart || (isAtStart && backwards && !isResumed)) return { lines: [], truncated: false };
  if (!mayHaveOutput(job)) return { lines: [], truncated: job.attemptsNotKept === true };
  const attempt = isResumed ? start.attempt : (lastAttempt(job)?.attempt ?? 0);
  const edge = backwards ? Infinity : 0;
  const place = isResumed ? start : { stdout: edge, stderr: edge };
  try {
    const { lines = [], stdout, stderr, more } = await readJobLines(jobLogs, job, { ...query, attempt, place }, signal);
    const side = backwards ? 'from' : 'to';
    const stoppedAt = { rank, task, attempt, stdout: Number(stdout?.[side]), stderr: Number(stderr?.[side]) };
    return {
      lines: lines.map((line) => ({ ...line, part: name })),
      truncated: stdout?.truncated === true || stderr?.truncated === true,
      ...(more === true && { stoppedAt }),
    };
  } catch (error) {
    // One unreachable worker must not hide the output of all other children.
    if (error instanceof RpcError) return { lines: [], truncated: true };
    // A task of a large array leaves no record if it succeeds without output.
    if (error instanceof RequestRefusedError) return { lines: [], truncated: false };
    throw error;
  }
}

function walkFrom(start: Place, backwards: boolean): Walk {
  const nearest = backwards ? Math.min : Math.max;
  return {
    backwards,
    skipTo: (position, rank) => {
      if (rank === undefined) return nearest(position, start.rank);
      return rank === start.rank ? nearest(position, start.task) : position;
    },
  };
}

function cursorOf({ rank, task, attempt, stdout, stderr }: Place): string {
  return [rank, task, attempt, stdout, stderr].join('-');
}

function placeOf(cursor: string): Place {
  if (!CURSOR.test(cursor)) throw invalidCursor();
  const [rank = 0, task = 0, attempt = 0, stdout = 0, stderr = 0] = cursor.split('-').map(Number);
  return { rank, task, attempt, stdout, stderr };
}
