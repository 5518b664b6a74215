import { createHash } from 'node:crypto';

import { BundleError } from './errors.js';
import { BUNDLE_LIMITS, type BundleLimits, tooLarge } from './limits.js';
import { filesIn, type Manifest, ManifestBuilder } from './manifest.js';
import { readEntries } from './tar-format.js';

export interface VerifyOptions {
  /** The id that the bundle must have. */
  readonly sha256?: string | undefined;
  /** Default: `BUNDLE_LIMITS`. */
  readonly limits?: BundleLimits | undefined;
}

/**
 * Checks an archive from an untrusted source, and returns its id and its contents. Rejects with a `BundleError`. It
 * writes nothing, holds one chunk of content at a time, and yields to the event loop between chunks.
 */
export async function verifyBundle(archive: Uint8Array, options: VerifyOptions = {}): Promise<Manifest> {
  const limits = options.limits ?? BUNDLE_LIMITS;
  const builder = new ManifestBuilder(limits);
  for await (const entry of readEntries(archive, limits)) {
    if (entry.kind !== 'file') {
      builder.add(entry);
      continue;
    }
    const { content, ...file } = entry;
    builder.checkRoomFor(file);
    const hash = createHash('sha256');
    for await (const chunk of content) hash.update(chunk);
    builder.add({ sha256: hash.digest('hex'), ...file });
  }
  const manifest = builder.finish();

  // This limit is checked last, so that the refusal can name the largest files.
  if (archive.length > limits.maxArchiveBytes) throw tooLarge('maxArchiveBytes', limits, filesIn(manifest.entries));
  if (options.sha256 !== undefined && options.sha256 !== manifest.sha256) {
    throw new BundleError(
      { code: 'BUNDLE_HASH_MISMATCH', expected: options.sha256, actual: manifest.sha256 },
      `The archive holds the bundle ${manifest.sha256}, but ${options.sha256} was expected.`,
    );
  }
  return manifest;
}
