import { SlidingWindow } from '@synod/base';
import type { NonBlockingWrite } from './non-blocking-write.js';

/** How many bytes may wait for the reader. That is some tens of thousands of log lines. */
export const MAX_QUEUED_BYTES = 4 * 1024 * 1024;
/** How soon a write is tried again when the reader is behind. */
const BUSY_RETRY_MS = 20;
/** How soon a write is tried again after an error. A full disk may be cleared, and a FIFO may get a new reader. */
const ERROR_RETRY_MS = 1_000;

/** How long an exit waits for the reader. */
const FLUSH_MS = 1_000;
const FLUSH_PAUSE_MS = 1;
/** When only this much of a flush is left, it skips to the last lines, because they say why the process ends. */
const LAST_LINES_MS = 250;
const LAST_LINES_BYTES = 4_096;

/** `busy` means that the reader is behind, and `failed` that it is gone or that the disk is full. */
type Progress = 'done' | 'busy' | 'failed';

/** Unlike `Buffer.from`, an encoder uses no shared pool, of which each waiting line could keep 8 KiB alive. */
const encoder = new TextEncoder();

/**
 * Writes lines without ever waiting for their reader (ADR 0084). While the reader keeps up, a line is written before
 * `write` returns, so even SIGKILL loses nothing. Otherwise lines wait in a queue. A full queue drops its oldest lines,
 * and the reader later gets one line in their place that counts them.
 */
export class LineWriter {
  /** How many lines have been dropped since the start. */
  droppedLines = 0;

  /** The waiting lines, by their numbers. */
  private readonly queue = new SlidingWindow<Uint8Array>();
  private oldestNumber = 0;
  private queuedBytes = 0;
  private unreportedLines = 0;
  /** The rest of a line whose start has been written. It is never dropped, so that the reader gets whole lines. */
  private rest: Uint8Array | undefined;
  private retry: NodeJS.Timeout | undefined;

  /** `describeGap` returns the line that takes the place of dropped lines. */
  constructor(
    private readonly writeBytes: NonBlockingWrite,
    private readonly describeGap: (droppedLines: number) => string,
  ) {}

  /** Writes or queues a line, which must end with a line break. Never throws. */
  write(line: string): void {
    const bytes = encoder.encode(line);
    this.queue.set(this.oldestNumber + this.queue.size, bytes);
    this.queuedBytes += bytes.length;
    this.writeOrRetry();
    this.dropOldest(MAX_QUEUED_BYTES);
  }

  /** Blocks until the queue is written, for one second at most. Call it only just before the process ends. */
  flush(): void {
    const endMs = performance.now() + FLUSH_MS;
    while (this.writeQueue() === 'busy') {
      const leftMs = endMs - performance.now();
      if (leftMs <= 0) return;
      if (leftMs <= LAST_LINES_MS) this.dropOldest(LAST_LINES_BYTES);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FLUSH_PAUSE_MS);
    }
  }

  private writeOrRetry(): void {
    const progress = this.writeQueue();
    if (progress === 'done' || this.retry !== undefined) return;
    const tryAgain = () => {
      this.retry = undefined;
      this.writeOrRetry();
    };
    this.retry = setTimeout(tryAgain, progress === 'busy' ? BUSY_RETRY_MS : ERROR_RETRY_MS).unref();
  }

  /** Writes each line with a call of its own, because a pipe keeps a write of up to 4 KiB apart from other writers'. */
  private writeQueue(): Progress {
    try {
      this.finishLine();
      if (this.unreportedLines > 0) {
        this.startLine(encoder.encode(this.describeGap(this.unreportedLines)));
        this.unreportedLines = 0;
        this.finishLine();
      }
      for (let line = this.oldest(); line !== undefined; line = this.oldest()) {
        this.startLine(line);
        this.removeOldest();
        this.finishLine();
      }
      return 'done';
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'busy' : 'failed';
    }
  }

  private startLine(line: Uint8Array): void {
    const writtenBytes = this.writeBytes(line);
    this.rest = writtenBytes < line.length ? line.subarray(writtenBytes) : undefined;
  }

  private finishLine(): void {
    while (this.rest !== undefined) this.startLine(this.rest);
  }

  /** Drops lines until the queue fits into `maxBytes`. The newest line stays, whatever its size. */
  private dropOldest(maxBytes: number): void {
    while (this.queuedBytes > maxBytes && this.queue.size > 1) {
      this.removeOldest();
      this.droppedLines += 1;
      this.unreportedLines += 1;
    }
  }

  private oldest(): Uint8Array | undefined {
    return this.queue.get(this.oldestNumber);
  }

  private removeOldest(): void {
    this.queuedBytes -= this.oldest()?.length ?? 0;
    this.queue.delete(this.oldestNumber);
    this.oldestNumber += 1;
  }
}
