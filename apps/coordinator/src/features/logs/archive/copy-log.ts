import type { Chunks } from './chunks.js';
import type { LogWriter } from './log-writer.js';
import type { LogPositions } from './manifest.js';

/** Where a log is copied from: its worker, or another member's archive. */
export interface LogSource {
  /** With `endsOnly`, the source may skip to the last part of each stream. It stops when `signal` aborts. */
  readonly read: (from: LogPositions, endsOnly: boolean, signal: AbortSignal) => Chunks;
  /** True if the log will not grow any more. */
  readonly hasEnded: boolean;
  /** When the newest output left its worker. By default, that is when it is stored. */
  readonly writtenAtMs?: number;
}

/** How much a log may exceed its size limit, so that its end can be kept. */
const END_BYTES = 2 * 2 ** 20;

/**
 * Continues a log from a source, and flushes it. A log that reaches `maxBytes` loses its middle: once the attempt has
 * ended, the end of the output is added to the start. Returns true if the log is complete.
 */
export async function copyLog(
  writer: LogWriter,
  source: LogSource,
  maxBytes: number,
  signal: AbortSignal,
): Promise<boolean> {
  const copy = async (endsOnly: boolean, limitBytes: number): Promise<boolean> => {
    if (writer.bytes >= limitBytes || signal.aborted) return false;
    const chunks = source.read(writer.reached, endsOnly, signal);
    try {
      while (writer.bytes < limitBytes) {
        const next = await chunks.next();
        if (next.done) return next.value;
        await writer.add(next.value);
      }
      return false;
    } finally {
      await chunks.return(false);
    }
  };
  let isComplete = false;
  try {
    isComplete = await copy(false, maxBytes);
    if (!isComplete && source.hasEnded && writer.bytes >= maxBytes) isComplete = await copy(true, maxBytes + END_BYTES);
    return isComplete;
  } finally {
    await writer.flush(isComplete);
  }
}
