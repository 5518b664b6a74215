import { LineWriter } from './line-writer.js';
import { nonBlockingWrite } from './non-blocking-write.js';

const writers = new Map<1 | 2, LineWriter>();

/** The writer for this process's stderr. All log lines and last words go through it, so that they stay in order. */
export function standardError(): LineWriter {
  return writers.get(2) ?? openWriter(2);
}

/** The writer for the few lines that a service prints on stdout. */
export function standardOutput(): LineWriter {
  return writers.get(1) ?? openWriter(1);
}

/** Gives the readers of stderr and stdout a second each to take the waiting lines. A normal exit does this by itself. */
export function flushOutput(): void {
  writers.get(2)?.flush();
  writers.get(1)?.flush();
}

function openWriter(fd: 1 | 2): LineWriter {
  if (writers.size === 0) process.once('exit', flushOutput);
  const writer = new LineWriter(nonBlockingWrite(fd), describeGap);
  writers.set(fd, writer);
  return writer;
}

function describeGap(droppedLines: number): string {
  const time = new Date().toISOString();
  const message = 'log lines were dropped here: check the reader of this output, or its disk';
  return `${JSON.stringify({ level: 'warn', time, pid: process.pid, droppedLines, message })}\n`;
}
