import type { LinesQuery, StreamName } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { LINES_MAX, ENUM_NAMES } from '@synod/wire';
import type { WireGetJobLinesResponseInput, WireLogSpanInput } from '@synod/wire';
import type { JobLogs } from './job-logs.js';
import { StreamLines } from './stream-lines.js';
import type { Line } from './stream-lines.js';
import { openStreams } from './stream-sources.js';

export const MAX_RESPONSE_BYTES = 2 ** 20;
/**
 * The most pages of job output to hold in memory for one request. Pages that are read backwards from the end must be
 * held, so that they can be sent oldest first.
 */
export const MAX_BUFFERED_PAGES = 64;

interface StreamLine extends Line {
  readonly stream: StreamName;
}

/**
 * Reads one page of a job's output lines. The cost depends only on how many lines are read. It doesn't depend on the
 * total size of the output, or on where in the output the lines are.
 */
export async function readJobLines(
  logs: Pick<JobLogs, 'read'>,
  job: Pick<JobRecord, 'jobId' | 'attempts'>,
  query: LinesQuery,
  signal: AbortSignal,
): Promise<WireGetJobLinesResponseInput> {
  const record = job.attempts.findLast(({ attempt }) => attempt === (query.attempt ?? attempt));
  if (record === undefined) return { stdout: {}, stderr: {} };
  const ended = record.end !== undefined;
  const sources = await openStreams(logs, job.jobId, record.attempt, signal);
  const readers = {
    stdout: new StreamLines(sources.stdout, query.place.stdout, query),
    stderr: new StreamLines(sources.stderr, query.place.stderr, query),
  };
  const wanted = (['stdout', 'stderr'] as const).filter((stream) => stream === (query.stream ?? stream));
  const lines = await mergedLines(readers, wanted, query);
  if (query.backwards) lines.reverse();

  const spanOf = async (stream: StreamName): Promise<WireLogSpanInput> => {
    const { start, reached, truncated } = readers[stream];
    const { size, isTailOnly } = sources[stream];
    const from = Math.min(start, reached);
    const to = Math.max(start, reached);
    const last = ended || to < size ? undefined : await new StreamLines(sources[stream], size, LAST_LINE).peek();
    return {
      from,
      to: last?.partial ? last.position : to,
      sizeBytes: size,
      truncated: truncated || (isTailOnly && from === 0),
    };
  };
  return {
    attempt: record.attempt,
    ended,
    stdout: await spanOf('stdout'),
    stderr: await spanOf('stderr'),
    lines: lines.map(({ stream, end: _, ...line }) => ({ ...line, stream: ENUM_NAMES.LogStream[stream] })),
    more: wanted.some((stream) => readers[stream].hasMore),
  };
}

/** Streams `query.count` lines as plain text, reading as many pages as needed. */
export async function* linesAsText(
  logs: Pick<JobLogs, 'read'>,
  job: Pick<JobRecord, 'jobId' | 'attempts'>,
  query: LinesQuery,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const buffered: Buffer[] = [];
  for (let { place, count } = query; count > 0 && buffered.length < MAX_BUFFERED_PAGES && !signal.aborted;) {
    const {
      lines = [],
      stdout,
      stderr,
      more,
    } = await readJobLines(logs, job, { ...query, place, count: Math.min(count, LINES_MAX) }, signal);
    // A very long line arrives in fragments, which are normally joined without newlines. A search may match only some
    // of the fragments, so search results show each fragment on a separate line.
    const text = Buffer.from(
      lines.map((line) => (line.partial && query.search === '' ? line.text : `${line.text}\n`)).join(''),
    );
    if (!query.backwards) yield text;
    else if (text.length > 0) buffered.unshift(text);
    if (!more) break;
    // Computes where the next page starts. When reading forwards, that must be after the start of the last returned
    // line. Otherwise a line that the job is still writing would be returned twice.
    const next = (stream: StreamName, span: WireLogSpanInput | null | undefined): number => {
      const last = lines.findLast((line) => line.stream === ENUM_NAMES.LogStream[stream]);
      return query.backwards
        ? Number(span?.from)
        : Math.max(place[stream], Number(span?.to), Number(last?.position ?? -1) + 1);
    };
    place = { stdout: next('stdout', stdout), stderr: next('stderr', stderr) };
    count -= lines.length;
  }
  yield* buffered;
}

const LAST_LINE = { backwards: true, search: '', count: 1 };

/**
 * Merges the lines of stdout and stderr by timestamp, in the direction in which they are being read. Within one
 * millisecond, stdout counts as earlier than stderr.
 */
async function mergedLines(
  readers: Record<StreamName, StreamLines>,
  wanted: readonly StreamName[],
  { count, backwards }: LinesQuery,
): Promise<StreamLine[]> {
  const lines: StreamLine[] = [];
  for (let bytes = 0; lines.length < count && bytes < MAX_RESPONSE_BYTES;) {
    const heads: StreamLine[] = [];
    for (const stream of wanted) {
      const line = await readers[stream].peek();
      if (line !== undefined) heads.push({ ...line, stream });
      // End the page here. This stream has more lines, but its reader has used up the amount that one request may scan.
      // Continuing with only the other stream could return lines out of order.
      else if (readers[stream].hasMore) return lines;
    }
    const next = heads.sort((left, right) => (left.timeMs ?? 0) - (right.timeMs ?? 0)).at(backwards ? -1 : 0);
    if (next === undefined) break;
    readers[next.stream].take();
    lines.push(next);
    bytes += next.end - next.position;
  }
  return lines;
}
