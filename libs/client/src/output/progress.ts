import type { LogChunk } from '../generated/api-types.js';
import { readProgressLine, type ProgressMark } from './progress-line.js';

/** A progress update from one attempt of a job. */
export interface JobProgress extends ProgressMark {
  readonly attempt: number;
  /** When the progress was reported, in Unix milliseconds. Undefined if the time is no longer known. */
  readonly timeMs: number | undefined;
}

/**
 * The longest line of output that can be a progress update. An unfinished line is no longer buffered once it exceeds
 * this length.
 */
const MAX_LINE_CHARACTERS = 16_384;

export interface ProgressOptions {
  /** If false, the iteration ends after the updates so far. Defaults to true. */
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /**
   * Stop looking for progress updates once the job has written this many bytes of output without one. By default, there
   * is no limit.
   */
  readonly quietBytes?: number | undefined;
}

/**
 * Extracts progress updates from the stdout chunks of a job's output. If `quietBytes` is given, stops after that many
 * bytes without a progress line.
 */
export async function* readProgress(
  output: AsyncIterable<LogChunk>,
  quietBytes = Infinity,
): AsyncGenerator<JobProgress, void, undefined> {
  let rest = '';
  let attempt = 0;
  let quiet = 0;
  for await (const chunk of output) {
    quiet += chunk.data.length;
    if (quiet > quietBytes) return;
    if (chunk.stream !== 'stdout') continue;
    if (chunk.attempt !== attempt || chunk.truncated) rest = '';
    attempt = chunk.attempt;
    const begins = chunk.position - Buffer.byteLength(rest, 'latin1');
    const lines = `${rest}${Buffer.from(chunk.data).toString('latin1')}`.split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > MAX_LINE_CHARACTERS) rest = '';
    let position = begins;
    for (const line of lines) {
      const mark = readProgressLine(Buffer.from(line, 'latin1').toString('utf8'));
      if (mark !== undefined) {
        quiet = 0;
        yield { attempt, ...mark, timeMs: timeAt(chunk, position) };
      }
      position += line.length + 1;
    }
  }
}

/** When the byte at `position` was written, according to the chunk's timestamps. */
function timeAt({ times }: LogChunk, position: number): number | undefined {
  return (times.findLast((it) => it.position <= position) ?? times[0])?.timeMs;
}
