import { randomBytes } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { compressFrame, decompressFrame } from './frame-compression.js';

const MAX_BYTES = 4 * 2 ** 20;

describe.each([1, 100_000, 2_500_000])('a frame of %i bytes', (length) => {
  const content = Buffer.alloc(length, randomBytes(5_000));
  const packed = gzipSync(content, { level: 1 });

  it('is plain gzip, as released versions write and read it', async () => {
    expect(gunzipSync(await compressFrame(content)).equals(content)).toBe(true);
    expect((await decompressFrame(packed, MAX_BYTES)).equals(content)).toBe(true);
  });

  it('is refused if it exceeds the limit', async () => {
    await expect(decompressFrame(packed, length - 1)).rejects.toBeDefined();
  });

  it('is refused if the length at its end is wrong', async () => {
    for (const claimed of [0, length - 1, length + 1, 2 ** 32 - 1]) {
      const damaged = Buffer.from(packed);
      damaged.writeUInt32LE(claimed, damaged.length - 4);
      await expect(decompressFrame(damaged, MAX_BYTES)).rejects.toBeDefined();
    }
  });
});
