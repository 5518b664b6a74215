import type { LinesQuery } from '@synod/contracts';

/** A contiguous range of bytes from one output stream. */
export interface Piece {
  readonly position: number;
  readonly data: Buffer;
  /**
   * The times at which the bytes were written, sorted by `position`. Each element covers the bytes from its `position`
   * up to the next element's `position`.
   */
  readonly times: readonly { readonly position: number; readonly timeMs: number }[];
}

export interface StreamSource {
  readonly size: number;
  /** Reads a byte range. The result starts after `from` if the older output is no longer kept. */
  read(from: number, to: number): Promise<Piece>;
}

export interface Line {
  readonly position: number;
  /** The offset just past the line's last byte. */
  readonly end: number;
  readonly text: string;
  readonly timeMs: number | undefined;
  readonly partial: boolean;
}

const NEWLINE = 0x0a;
/**
 * Very long lines are split into fragments, at byte offsets in the stream that are multiples of this number. Using
 * fixed offsets means that all readers get the same fragments, wherever they start reading.
 */
const CUT_BYTES = 16 * 1024;
const CHARACTER_BYTES = 4;
/**
 * The most bytes in one returned line (longer lines are split). Each read fetches this many extra bytes at both ends of
 * its range, so that the lines at the edges are complete.
 */
const MARGIN_BYTES = 2 * CUT_BYTES + CHARACTER_BYTES;
const FIRST_WINDOW_BYTES = 32 * 1024;
const MAX_WINDOW_BYTES = 2 ** 20;
const MAX_SCANNED_BYTES = 16 * 2 ** 20;

/**
 * Reads the lines of a job's stdout or stderr from a given offset, forwards or backwards. It fetches one byte range (a
 * window) at a time, and enlarges the window when it finds too few lines.
 */
export class StreamLines {
  readonly start: number;
  /** True if some of the requested output is no longer kept. */
  truncated = false;
  /**
   * The byte offset up to which the stream has been scanned for lines. When reading backwards, it lies below `start`.
   */
  private edge: number;
  /** Lines that were read but not yet returned to the caller. The next line to return is at the end of the array. */
  private pending: Line[] = [];
  private windowBytes = FIRST_WINDOW_BYTES;
  private scannedBytes = 0;

  constructor(
    private readonly source: StreamSource,
    position: number,
    private readonly query: Pick<LinesQuery, 'backwards' | 'search' | 'count'>,
  ) {
    this.edge = this.start = Math.min(position, source.size);
  }

  /** The byte offset at which a later request must continue, to get the lines that have not been returned yet. */
  get reached(): number {
    const next = this.pending.at(-1);
    if (next === undefined) return this.edge;
    return this.query.backwards ? Math.min(next.end, this.start) : next.position;
  }

  get hasMore(): boolean {
    if (this.pending.length > 0) return true;
    return this.query.backwards ? this.edge > 0 && !this.truncated : this.edge < this.source.size;
  }

  /**
   * Returns the next line, or undefined at the end of the stream or once the scan limit for one response is reached.
   */
  async peek(): Promise<Line | undefined> {
    while (this.pending.length === 0 && this.hasMore && this.scannedBytes < MAX_SCANNED_BYTES) await this.readWindow();
    return this.pending.at(-1);
  }

  take(): void {
    this.pending.pop();
  }

  private async readWindow(): Promise<void> {
    const { source, query, edge, windowBytes } = this;
    const [from, to] = query.backwards
      ? [Math.max(0, edge - windowBytes), edge]
      : [edge, Math.min(source.size, edge + windowBytes)];
    const piece = await source.read(Math.max(0, from - MARGIN_BYTES), Math.min(source.size, to + MARGIN_BYTES));
    const lines = linesIn(piece, from, to, query.search);
    this.pending = query.backwards ? lines : lines.reverse();
    this.truncated ||= piece.position > from;
    this.edge = query.backwards ? Math.min(to, Math.max(from, piece.position)) : Math.max(to, piece.position);
    this.scannedBytes += windowBytes;
    // Read four times as many bytes next time if this read found less than a quarter of the requested lines.
    if (4 * lines.length < query.count) this.windowBytes = Math.min(MAX_WINDOW_BYTES, 4 * windowBytes);
  }
}

/** Returns the lines that contain `search` and start at or after `from` and before `to`. */
function linesIn(piece: Piece, from: number, to: number, search: string): Line[] {
  const { data, position: base, times } = piece;
  if (search !== '' && !contains(data.toString(), search)) return [];
  const lines: Line[] = [];
  let time = 0;
  for (let at = 0, end: number; at < data.length && base + at < to; at = end) {
    end = endOfLine(piece, at);
    if (base + at < from) continue;
    const text = data.toString('utf8', at, end).replace(/\r?\n$/, '');
    if (search !== '' && !contains(text, search)) continue;
    while ((times[time + 1]?.position ?? Infinity) <= base + at) time += 1;
    lines.push({
      position: base + at,
      end: base + end,
      text,
      timeMs: times[time]?.timeMs,
      partial: data[end - 1] !== NEWLINE,
    });
  }
  return lines;
}

/**
 * Matches terminal escape sequences: colours and cursor movements, titles and links, and character sets. No match
 * includes a line break, so several lines can be searched at once.
 */
// eslint-disable-next-line no-control-regex -- escape sequences start with a control character
const ESCAPES = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)|\([A-Z0-9])/g;

/** Whether the text, as a terminal shows it, contains the lower-case `search`. */
function contains(text: string, search: string): boolean {
  return text.replace(ESCAPES, '').toLowerCase().includes(search);
}

function endOfLine({ data, position }: Piece, at: number): number {
  const multiple = Math.ceil((position + at + CUT_BYTES - CHARACTER_BYTES) / CUT_BYTES) * CUT_BYTES - position;
  let cut = multiple;
  while (cut < multiple + CHARACTER_BYTES - 1 && isInsideCharacter(data[cut])) cut += 1;
  return Math.min(cut, data.indexOf(NEWLINE, at) + 1 || data.length);
}

/** True if the byte continues a UTF-8 character. */
export function isInsideCharacter(byte = 0): boolean {
  return (byte & 0xc0) === 0x80;
}
