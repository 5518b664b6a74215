import { join } from 'node:path';
import { SegmentWriter } from './segment-writer.js';
import { listSegments, readTail, streamEnd } from './segments.js';

/** Adds a line of the agent to the stderr of an attempt whose own output is complete. `root` is its directory. */
export async function appendNote(root: string, line: string, atMs: number): Promise<void> {
  const base = join(root, 'stderr');
  const isAtLineStart = ['', '\n'].includes(readTail(base, 1).toString());
  const data = Buffer.from(isAtLineStart ? line : `\n${line}`);
  // If the last bytes were lost, an empty segment marks the stream's real end.
  const position = Math.max(streamEnd(base), listSegments(base).at(-1)?.position ?? 0);
  const writer = new SegmentWriter(base, data.length, position);
  try {
    await writer.append([{ data, atMs, otherPosition: streamEnd(join(root, 'stdout')) }], () => Promise.resolve());
  } finally {
    await writer.close();
  }
}

export function joinMessages(...messages: string[]): string {
  return messages.filter((message) => message !== '').join('; ');
}
