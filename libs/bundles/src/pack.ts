import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';

import { refuseCredentials } from './credentials.js';
import { BundleError, pathRefused, quotePath } from './errors.js';
import { environmentOf } from './inspect/inspect-contents.js';
import { BUNDLE_LIMITS, type BundleLimits, tooLarge } from './limits.js';
import { type Manifest, ManifestBuilder } from './manifest.js';
import { type SelectedEntry, selectFiles } from './select-files.js';
import { encodeEntry, END_OF_ARCHIVE } from './tar-format.js';

export interface PackOptions {
  /** Default: `BUNDLE_LIMITS`. */
  readonly limits?: BundleLimits | undefined;
}

export interface PackedBundle extends Manifest {
  /** A gzipped tar. */
  readonly archive: Uint8Array;
  /** What a `.gitignore` left out of the named directories. A directory ends with `/`. */
  readonly ignored: readonly string[];
  /** The directories among the named paths. The bundle's root is `''`. */
  readonly directories: readonly string[];
}

/**
 * Packs files and directories, which keep their paths relative to `baseDirectory`. A path that is named is always
 * packed. Inside a named directory, `.gitignore` files are heeded, `.git` is left out, and credentials are refused.
 * Rejects with a `BundleError`.
 */
export async function packBundle(
  baseDirectory: string,
  paths: readonly string[],
  options: PackOptions = {},
): Promise<PackedBundle> {
  const limits = options.limits ?? BUNDLE_LIMITS;
  try {
    const selection = await selectFiles(baseDirectory, paths, limits);
    const { entries, ignored, directories } = selection;
    refuseLinkedEnvironment(entries);
    await refuseCredentials(baseDirectory, selection);
    const files = entries.filter((entry) => entry.kind === 'file');
    if (files.reduce((sum, file) => sum + file.sizeBytes, 0) > limits.maxUnpackedBytes) {
      throw tooLarge('maxUnpackedBytes', limits, files);
    }
    const builder = new ManifestBuilder(limits);
    const archive = await compress(encodeEntries(baseDirectory, entries, builder), limits.maxArchiveBytes);
    if (archive === undefined) throw tooLarge('maxArchiveBytes', limits, files);
    return { ...builder.finish(), archive, ignored, directories };
  } catch (error) {
    throw describeFileError(error);
  }
}

/** A virtual environment links to this machine's Python. The link would be refused, but a copy of it is no remedy. */
function refuseLinkedEnvironment(entries: readonly SelectedEntry[]): void {
  const absoluteLinks = entries.filter((entry) => entry.kind === 'link' && entry.target.startsWith('/'));
  for (const directory of entries.flatMap(({ path }) => environmentOf(path) ?? [])) {
    if (!absoluteLinks.some(({ path }) => path.startsWith(directory))) continue;
    throw pathRefused(
      directory,
      'is a virtual environment, which works only where it was created. Leave it out with a .gitignore, and install ' +
        'the packages on the worker or use an image.',
    );
  }
}

/** Reads each file once, so that the archive and the manifest agree even if a file changes meanwhile. */
async function* encodeEntries(
  baseDirectory: string,
  entries: readonly SelectedEntry[],
  builder: ManifestBuilder,
): AsyncGenerator<Buffer> {
  for (const selected of entries) {
    if (selected.kind !== 'file') {
      builder.add(selected);
      yield* encodeEntry(selected);
      continue;
    }
    const content = await readFile(join(baseDirectory, selected.path));
    const sha256 = createHash('sha256').update(content).digest('hex');
    const file = { ...selected, sizeBytes: content.length, sha256 };
    builder.checkRoomFor(file);
    builder.add(file);
    yield Buffer.concat(encodeEntry(file, content));
  }
  yield END_OF_ARCHIVE;
}

/** Stops and returns `undefined` as soon as the result exceeds `maxBytes`. */
async function compress(blocks: AsyncIterable<Buffer>, maxBytes: number): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  try {
    await pipeline(blocks, createGzip(), async (compressed: AsyncIterable<Buffer>) => {
      for await (const chunk of compressed) {
        sizeBytes += chunk.length;
        if (sizeBytes > maxBytes) throw new RangeError('The archive is too large.');
        chunks.push(chunk);
      }
    });
  } catch (error) {
    if (sizeBytes > maxBytes) return undefined;
    throw error;
  }
  return Buffer.concat(chunks);
}

/** Turns an error of the file system into a `BundleError`, and returns any other error unchanged. */
function describeFileError(error: unknown): unknown {
  const { code, path } = error as NodeJS.ErrnoException;
  if (code === undefined || path === undefined) return error;
  let problem = `can't be read (${code}). Check it, or leave it out.`;
  if (code === 'ENOENT') {
    problem = /[*?]/.test(path)
      ? "doesn't exist (ENOENT). Patterns aren't expanded: name the files or their directory."
      : "doesn't exist (ENOENT). Check the path.";
  }
  return new BundleError({ code: 'BUNDLE_PATH_UNREADABLE', path }, `${quotePath(path)} ${problem}`, { cause: error });
}
