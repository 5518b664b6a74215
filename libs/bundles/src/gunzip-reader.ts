import { createGunzip, type Gunzip } from 'node:zlib';

import { malformed } from './errors.js';

const CHUNK_BYTES = 64 * 1024;

/** Decompresses an archive on demand and off the event loop, so memory stays bounded however large the content is. */
export class GunzipReader {
  private readonly gunzip: Gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  private readonly chunks: AsyncIterator<Buffer, undefined> = this.gunzip[Symbol.asyncIterator]();
  private buffered: Buffer = Buffer.alloc(0);
  private decompressedBytes = 0;

  constructor(
    archive: Uint8Array,
    private readonly maxDecompressedBytes: number,
  ) {
    this.gunzip.end(archive);
  }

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

  /** Reads the rest, which makes zlib compare the checksum. Throws unless the rest is all zeros. */
  async readPadding(): Promise<void> {
    while (!(await this.isAtEnd())) {
      if (!this.buffered.equals(Buffer.alloc(this.buffered.length))) throw malformed('there is data after its end');
      this.buffered = Buffer.alloc(0);
    }
  }

  close(): void {
    this.gunzip.destroy();
  }

  private async isAtEnd(): Promise<boolean> {
    if (this.buffered.length > 0) return false;
    const { value: chunk } = await this.chunks.next().catch((error: unknown) => {
      throw malformed(error instanceof Error ? error.message : String(error), error);
    });
    if (chunk === undefined) return true;
    this.decompressedBytes += chunk.length;
    if (this.decompressedBytes > this.maxDecompressedBytes)
      throw malformed('it has too many headers or too much padding');
    this.buffered = chunk;
    return false;
  }
}
