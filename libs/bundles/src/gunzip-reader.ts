import { createGunzip, type Gunzip } from 'node:zlib';

import { malformed } from './errors.js';

const CHUNK_BYTES = 64 * 1024;

/** Decompresses an archive on demand and off the event loop, so memory stays bounded however large the content is. */
export class GunzipReader {
  private readonly gunzip: Gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  private readonly chunks: AsyncIterator<Buffer, undefined> = this.gunzip[Symbol.asyncIterator]();
  private decompressedBytes = 0;

  constructor(
    archive: Uint8Array,
    private readonly maxDecompressedBytes: number,
  ) {
    this.gunzip.end(archive);
  }

  /** Resolves with undefined at the end. */
  async nextChunk(): Promise<Buffer | undefined> {
    const { value: chunk } = await this.chunks.next().catch((error: unknown) => {
      throw malformed(error instanceof Error ? error.message : String(error), error);
    });
    this.decompressedBytes += chunk?.length ?? 0;
    if (this.decompressedBytes > this.maxDecompressedBytes)
      throw malformed('it has too many headers or too much padding');
    return chunk;
  }

  close(): void {
    this.gunzip.destroy();
  }
}
