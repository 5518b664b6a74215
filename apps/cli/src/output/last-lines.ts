import type { LogChunk, LogOptions } from '@synod/client';

const NEWLINE = 10;

/**
 * Implements `--tail`: like `read`, but yields only the last `count` lines of the existing output in
 * the wanted streams.
 */
export async function* lastLines(
  read: (options: LogOptions) => AsyncIterable<LogChunk>,
  options: LogOptions,
  count: number,
  wanted: (stream: LogChunk['stream']) => boolean,
): AsyncGenerator<LogChunk, void, undefined> {
  const kept = new LastLines(count);
  let reached = options;
  for await (const chunk of read({ ...options, follow: false })) {
    const isNewAttempt = reached.fromAttempt !== undefined && reached.fromAttempt !== chunk.attempt;
    const positions = { ...(!isNewAttempt && reached.positions), [chunk.stream]: chunk.position + chunk.data.length };
    const { cursor, attempt: fromAttempt } = chunk;
    reached = cursor === undefined ? { ...options, fromAttempt, positions } : { ...options, cursor };
    if (wanted(chunk.stream)) kept.add(chunk);
  }
  yield* kept.take();
  if (options.follow === true) yield* read(reached);
}

/** Buffers just enough chunks to yield the last `count` lines, counted across all streams. */
export class LastLines {
  private readonly chunks: LogChunk[] = [];
  /** The number of newlines in the buffered chunks. */
  private ends = 0;

  constructor(private readonly count: number) {}

  add(chunk: LogChunk): void {
    this.chunks.push(chunk);
    this.ends += endsIn(chunk);
    for (
      let [first] = this.chunks;
      first !== undefined && this.ends - endsIn(first) > this.count;
      [first] = this.chunks
    ) {
      this.ends -= endsIn(first);
      this.chunks.shift();
    }
  }

  *take(): Generator<LogChunk, void, undefined> {
    const last = this.chunks.findLast(({ data }) => data.length > 0);
    const isLastOpen = last?.part === undefined && last?.data.at(-1) !== NEWLINE;
    let tooMany = Math.max(0, this.ends + (isLastOpen ? 1 : 0) - this.count);
    for (const chunk of this.chunks) {
      const from = offsetAfterLines(chunk.data, tooMany);
      tooMany = Math.max(0, tooMany - endsIn(chunk));
      const data = chunk.data.subarray(from);
      if (from === 0) yield chunk;
      else if (data.length > 0) yield { ...chunk, position: chunk.position + from, data, truncated: false };
    }
  }
}

/** Counts the line ends in a chunk. A chunk of a child job is always printed with a line end. */
function endsIn({ data, part }: LogChunk): number {
  let count = part !== undefined && data.length > 0 && data.at(-1) !== NEWLINE ? 1 : 0;
  for (let at = data.indexOf(NEWLINE); at !== -1; at = data.indexOf(NEWLINE, at + 1)) count += 1;
  return count;
}

/** Returns the offset after the first `lines` lines, or the length of the data if it has fewer. */
function offsetAfterLines(data: Uint8Array, lines: number): number {
  let from = 0;
  for (let line = 0; line < lines; line += 1) {
    const end = data.indexOf(NEWLINE, from);
    if (end === -1) return data.length;
    from = end + 1;
  }
  return from;
}
