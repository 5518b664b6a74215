import { gzipSync } from 'node:zlib';

const BLOCK_BYTES = 512;

/** Creates a gzipped tar archive with one file, `tool`, whose content fits into one block. */
export function archiveOf(content: string): Buffer {
  const tar = Buffer.alloc(4 * BLOCK_BYTES);
  const writeOctal = (value: number, offset: number, digits: number) =>
    tar.write(value.toString(8).padStart(digits, '0'), offset);
  tar.write('tool', 0);
  writeOctal(0o755, 100, 7);
  writeOctal(Buffer.byteLength(content), 124, 11);
  // The checksum is computed with spaces in its own place. The type flag `0` means a regular file.
  tar.write(' '.repeat(8), 148);
  tar.write('0', 156);
  tar.write('ustar\u000000', 257);
  const checksum = tar.reduce((sum, byte) => sum + byte, 0);
  writeOctal(checksum, 148, 7);
  tar.write(content, BLOCK_BYTES);
  // Without compression, the archive has the same size with every build of zlib.
  return gzipSync(tar, { level: 0 });
}
