import type { LogReading } from '@synod/rpc';
import { systemTime } from '../../system-time.js';

/** How much of an attempt's log is kept in memory. The oldest lines are dropped first. */
const MAX_KEPT_BYTES = 256 * 1024;
/** How much of the end of the log is stored in the job's record. */
const TAIL_BYTES = 4_096;

/** How long a writer waits for the archive to make room. */
export const ARCHIVE_WAIT_MS = 30_000;

const encoder = new TextEncoder();

export interface LogPiece {
  /** The offset of the first byte of `data`. Higher than the requested position if older bytes were dropped. */
  readonly position: number;
  readonly data: Uint8Array;
  /** For each line in `data`, in order: its byte offset in the log, and when it was written. */
  readonly times: readonly { readonly position: number; readonly timeMs: number }[];
}

interface Line {
  readonly position: number;
  readonly data: Uint8Array;
  readonly timeMs: number;
}

/** A bounded buffer of a handler's log lines, which can be read while the attempt runs and shortly afterwards. */
export class AttemptLog {
  private lines: Line[] = [];
  private head = 0;
  private end = 0;
  private keptBytes = 0;
  private over = false;
  private onArchived: (() => void) | undefined;
  /** How much has been sent to the archive. */
  private sent = 0;
  /** How much the archive has confirmed, which it does only at the end of a stream. */
  private archived = 0;
  /** True from when a writer has waited for the archive in vain until the archive reads again. */
  private isArchiveStalled = false;
  /** Set while a writer waits for room. */
  private wakeWriter: (() => void) | undefined;
  private error: Uint8Array = new Uint8Array(0);
  private readonly readers = new Set<() => void>();

  /** True once the log is closed, so no more lines will be added. */
  get isOver(): boolean {
    return this.over;
  }

  get bytes(): number {
    return this.keptBytes + this.error.length;
  }

  /** True once a quarter of the buffer is used, or a writer waits. A reader that starts now can still get every line. */
  get isFillingUp(): boolean {
    return this.keptBytes >= MAX_KEPT_BYTES / 4 || this.wakeWriter !== undefined;
  }

  /**
   * Whether a line of this size can be appended without dropping one that the archive is still expected to read. Some
   * room stays free for an attempt's last lines, which don't wait.
   */
  hasRoomFor(bytes: number): boolean {
    const unsent = this.end - this.sent;
    return unsent === 0 || unsent + bytes + TAIL_BYTES <= MAX_KEPT_BYTES || this.isArchiveStalled || this.over;
  }

  /** Whether the log, with this many more bytes, would be too long for its job's record and not wholly archived. */
  needsArchive(moreBytes = 0): boolean {
    const end = this.end + moreBytes;
    return end >= TAIL_BYTES && end > this.archived;
  }

  /** Calls `listener` when the archive has confirmed the whole log. It replaces the previous listener. */
  whenArchived(listener: () => void): void {
    this.onArchived = listener;
  }

  /** Resolves when {@link hasRoomFor} is true. It serves one writer at a time. */
  untilRoomFor(bytes: number): Promise<void> {
    return new Promise((resolve) => {
      const cancelTimeout = systemTime.after(ARCHIVE_WAIT_MS, () => {
        this.isArchiveStalled = true;
        this.wakeWriter?.();
      });
      this.wakeWriter = () => {
        if (!this.hasRoomFor(bytes)) return;
        cancelTimeout();
        this.wakeWriter = undefined;
        resolve();
      };
      this.wakeWriter();
    });
  }

  /** Appends a line. A line larger than the whole buffer is truncated. */
  append(text: string, timeMs: number): void {
    if (this.over) return;
    const data = encoder.encode(`${text}\n`).subarray(0, MAX_KEPT_BYTES);
    this.lines.push({ position: this.end, data, timeMs });
    this.end += data.length;
    this.keptBytes += data.length;
    while (this.keptBytes > MAX_KEPT_BYTES) {
      this.keptBytes -= this.lines[this.head]?.data.length ?? 0;
      this.head += 1;
    }
    if (this.head * 2 > this.lines.length) {
      this.lines = this.lines.slice(this.head);
      this.head = 0;
    }
    this.wake();
  }

  /** Closes the log. `error` describes the attempt's failure, and is served to readers as stderr. */
  close(error = this.error): void {
    this.over = true;
    this.error = error;
    this.wakeWriter?.();
    this.wake();
  }

  /** Reads up to `maxBytes` from `position`, but at least one line. Returns undefined if there is no new data. */
  read(position: number, maxBytes: number): LogPiece | undefined {
    if (position >= this.end) return undefined;
    const wanted: Line[] = [];
    let bytes = 0;
    for (let index = this.head; index < this.lines.length; index += 1) {
      const line = this.lines[index] as Line;
      if (line.position + line.data.length <= position) continue;
      if (wanted.length > 0 && bytes + line.data.length > maxBytes) break;
      wanted.push(line);
      bytes += line.data.length;
    }
    const [first] = wanted;
    if (first === undefined) return undefined;
    const skipped = Math.max(0, position - first.position);
    const data = Buffer.concat(wanted.map((line) => line.data)).subarray(skipped);
    return {
      position: first.position + skipped,
      data,
      times: wanted.map((line) => ({ position: line.position, timeMs: line.timeMs })),
    };
  }

  /** Creates a reader that starts at `position` in stdout (the log lines) and at `errorPosition` in stderr. */
  readingFrom(position: number, errorPosition = 0, isArchive = false): LogReading {
    return {
      isActive: () => !this.over,
      next: (maxBytes) => {
        const piece = this.read(position, maxBytes);
        if (piece === undefined) {
          const data = this.error.subarray(errorPosition);
          const from = errorPosition;
          errorPosition += data.length;
          return data.length === 0 ? undefined : { stream: 'LOG_STREAM_STDERR', position: from, data };
        }
        const truncated = piece.position > position;
        position = piece.position + piece.data.length;
        if (isArchive) this.noteSent(position);
        return { ...piece, stream: 'LOG_STREAM_STDOUT', truncated, times: [...piece.times] };
      },
      onChange: (wake) => this.onChange(wake),
      confirm: () => {
        if (isArchive) this.noteArchived(position);
      },
    };
  }

  /** Returns the last bytes of the log, which are stored in the job's record. */
  tail(): Uint8Array {
    const kept = Buffer.concat(this.lines.slice(this.head).map((line) => line.data));
    return kept.subarray(Math.max(0, kept.length - TAIL_BYTES));
  }

  /** Calls `wake` whenever the log changes. Returns a function that unsubscribes. */
  onChange(wake: () => void): () => void {
    this.readers.add(wake);
    return () => this.readers.delete(wake);
  }

  private noteSent(position: number): void {
    this.sent = position;
    this.isArchiveStalled = false;
    this.wakeWriter?.();
  }

  private noteArchived(position: number): void {
    this.archived = position;
    if (position === this.end) this.onArchived?.();
  }

  private wake(): void {
    for (const reader of [...this.readers]) reader();
  }
}
