import type { ChunkWithCursor, LogStreamName } from '../log-follower.js';
import { isInsideCharacter } from '../stream-lines.js';
import type { Piece } from '../stream-lines.js';

/** A range of bytes from one stream of one attempt. */
export interface OutputPiece extends Piece {
  readonly attempt: number;
  readonly stream: LogStreamName;
  /** True if output is missing just before `position`. */
  readonly truncated: boolean;
  readonly truncatedReason?: string | undefined;
}

const NEWLINE = 0x0a;
/** The most bytes of an unfinished line that are held back. */
const MAX_HELD_BYTES = 16 * 1024;
const MAX_CHARACTER_BYTES = 4;

/**
 * Regroups a job's output into pieces that end with a complete line, so that the output of several jobs can be
 * interleaved. A piece ends within a line only if the line is very long, or if nothing follows it directly.
 */
export async function* wholeLines(chunks: AsyncIterable<ChunkWithCursor>): AsyncGenerator<OutputPiece> {
  const held = new Map<LogStreamName, OutputPiece>();
  try {
    for await (const chunk of chunks) {
      const next = pieceOf(chunk);
      for (const [stream, piece] of held) {
        if (piece.attempt === next.attempt && !(next.truncated && stream === next.stream)) continue;
        held.delete(stream);
        yield piece;
      }
      const piece = joined(held.get(next.stream), next);
      held.delete(next.stream);
      const end = endOfLines(piece.data);
      if (end < piece.data.length) held.set(next.stream, restOf(piece, end));
      if (end > 0 || piece.data.length === 0) yield { ...piece, data: piece.data.subarray(0, end) };
    }
  } catch (error) {
    yield* held.values();
    throw error;
  }
  yield* held.values();
}

function pieceOf({ chunk, stream, cursor }: ChunkWithCursor): OutputPiece {
  return {
    attempt: cursor.attempt,
    stream,
    position: Number(chunk.position),
    data: chunk.data,
    truncated: chunk.truncated === true,
    truncatedReason: chunk.truncatedReason ?? undefined,
    times: (chunk.times ?? []).map((time) => ({ position: Number(time.position), timeMs: Number(time.timeMs) })),
  };
}

function joined(first: OutputPiece | undefined, second: OutputPiece): OutputPiece {
  if (first === undefined) return second;
  const timedThrough = first.times.at(-1)?.position ?? -1;
  const times = [...first.times, ...second.times.filter(({ position }) => position > timedThrough)];
  return { ...first, data: Buffer.concat([first.data, second.data]), times };
}

function restOf(piece: OutputPiece, offset: number): OutputPiece {
  if (offset === 0) return piece;
  const position = piece.position + offset;
  const firstTime = piece.times.findLastIndex((time) => time.position <= position);
  const times = piece.times.slice(Math.max(0, firstTime));
  return { ...piece, position, data: piece.data.subarray(offset), truncated: false, truncatedReason: undefined, times };
}

/** Returns the offset after the last complete line. A very long unfinished line is cut before its last character. */
function endOfLines(data: Buffer): number {
  const end = data.lastIndexOf(NEWLINE) + 1;
  if (data.length - end <= MAX_HELD_BYTES) return end;
  let cut = data.length - 1;
  while (cut > data.length - MAX_CHARACTER_BYTES && isInsideCharacter(data[cut])) cut -= 1;
  return cut;
}
