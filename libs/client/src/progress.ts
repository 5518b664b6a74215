import type { LogChunk } from './generated/api-types.js';
import { readProgressLine, type ProgressMark } from './progress-line.js';

/** How far an attempt of a job was at a time. */
export interface JobProgress extends ProgressMark {
  readonly attempt: number;
  /** When it was said; undefined when that isn't known any more. */
  readonly timeMs: number | undefined;
}

/** Lines above this are no progress, and are not held. */
const MAX_LINE_CHARACTERS = 4_096;

export interface ProgressOptions {
  readonly signal?: AbortSignal | undefined;
  /** Ends when the job has put out so many bytes without a word of its progress. Default: never. */
  readonly quietBytes?: number | undefined;
}

/** What a job says of its progress on stdout, by all of its output; for `quietBytes` see {@link ProgressOptions}. */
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

/** When the byte at `position` was written, as far as the chunk tells. */
function timeAt({ times }: LogChunk, position: number): number | undefined {
  return (times.findLast((it) => it.position <= position) ?? times[0])?.timeMs;
}
