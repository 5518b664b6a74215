import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { ChunkReader } from './chunk-reader.js';
import { BundleError, pathRefused } from './errors.js';
import { normalizeRelativePath } from './paths.js';
import { modeOf, readTarEntries } from './tar-format.js';

/** How a command's output was stored. */
export interface OutputKind {
  readonly isDirectory?: boolean | undefined;
  readonly executable?: boolean | undefined;
}

/**
 * Creates `target` from the stored content of a command's output: a file as it is, or a directory from an uncompressed
 * tar archive. It creates no links and replaces no file, so nothing is written outside `target`. No other process may
 * change the target's directory meanwhile.
 *
 * An archive that is not valid is refused with a `BundleError`. After any error, a part of the output may be left.
 */
export async function writeOutput(
  { isDirectory = false, executable = false }: OutputKind,
  content: AsyncIterable<Uint8Array>,
  target: string,
): Promise<void> {
  await mkdir(dirname(target), { recursive: true });
  if (!isDirectory) return writeFile(target, content, { flag: 'wx', mode: executable ? 0o755 : 0o644 });
  const chunks = content[Symbol.asyncIterator]();
  const nextChunk = async (): Promise<Buffer | undefined> => {
    const next = await chunks.next();
    return next.done ? undefined : Buffer.from(next.value.buffer, next.value.byteOffset, next.value.length);
  };
  try {
    await mkdir(target);
    await unpack(new ChunkReader(nextChunk), target);
  } catch (error) {
    // The source checks the hash at its end. If the value is damaged, that error names the real cause.
    if (error instanceof BundleError) while ((await nextChunk()) !== undefined);
    throw error;
  } finally {
    await chunks.return?.();
  }
}

async function unpack(reader: ChunkReader, directory: string): Promise<void> {
  for await (const entry of readTarEntries(reader, normalizeRelativePath)) {
    const path = join(directory, entry.path);
    if (entry.kind === 'link') throw pathRefused(entry.path, "is a symbolic link, which an output can't hold.");
    if (entry.kind === 'directory') await mkdir(path, { recursive: true });
    else await writeFile(path, entry.content, { flag: 'wx', mode: modeOf(entry) });
  }
}
