/**
 * Yields the bytes of `source` in chunks of exactly `chunkBytes`, and then the rest. There is always a last chunk, and
 * it comes only after `source` has ended without an error. All chunks share one buffer, so a chunk is valid only until
 * the next one is asked for.
 */
export async function* regroup(
  source: AsyncIterable<Uint8Array>,
  chunkBytes: number,
): AsyncGenerator<Buffer, void, undefined> {
  const buffer = Buffer.allocUnsafe(Math.max(1, chunkBytes));
  let filledBytes = 0;
  for await (const piece of source) {
    let offset = 0;
    while (offset < piece.length) {
      if (filledBytes === buffer.length) {
        yield buffer;
        filledBytes = 0;
      }
      const fitting = piece.subarray(offset, offset + buffer.length - filledBytes);
      buffer.set(fitting, filledBytes);
      filledBytes += fitting.length;
      offset += fitting.length;
    }
  }
  yield buffer.subarray(0, filledBytes);
}
