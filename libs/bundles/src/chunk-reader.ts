import { malformed } from './errors.js';

/** Reads an archive in pieces of any size, from chunks that arrive on demand. */
export class ChunkReader {
  private buffered: Buffer = Buffer.alloc(0);

  /** `nextChunk` resolves with undefined at the end. */
  constructor(private readonly nextChunk: () => Promise<Buffer | undefined>) {}

  /** Yields the next `sizeBytes` bytes in chunks. Throws if the archive ends before them. */
  async *stream(sizeBytes: number): AsyncGenerator<Buffer> {
    let remainingBytes = sizeBytes;
    while (remainingBytes > 0) {
      if (await this.isAtEnd()) throw malformed('it ends too early');
      const chunk = this.buffered.subarray(0, remainingBytes);
      this.buffered = this.buffered.subarray(chunk.length);
      remainingBytes -= chunk.length;
      yield chunk;
    }
  }

  async read(sizeBytes: number): Promise<Buffer> {
    const chunks: Buffer[] = [];
    for await (const chunk of this.stream(sizeBytes)) chunks.push(chunk);
    return Buffer.concat(chunks);
  }

  /** Reads the rest, which lets the source compare its checksum. Throws unless the rest is all zeros. */
  async readPadding(): Promise<void> {
    while (!(await this.isAtEnd())) {
      if (!this.buffered.equals(Buffer.alloc(this.buffered.length))) throw malformed('there is data after its end');
      this.buffered = Buffer.alloc(0);
    }
  }

  private async isAtEnd(): Promise<boolean> {
    if (this.buffered.length > 0) return false;
    const chunk = await this.nextChunk();
    if (chunk === undefined) return true;
    this.buffered = chunk;
    return false;
  }
}
