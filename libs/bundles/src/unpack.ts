import { lstat, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { BUNDLE_LIMITS } from './limits.js';
import type { Manifest } from './manifest.js';
import { modeOf, readEntries } from './tar-format.js';
import { verifyBundle, type VerifyOptions } from './verify.js';

export interface UnpackOptions extends VerifyOptions {
  /** Called with the total size of the files. If it rejects, nothing is written. */
  readonly beforeWriting?: (bytes: number) => Promise<void>;
}

/**
 * Verifies an archive and then writes its contents into `directory`, which is created if necessary. An archive that is
 * refused with a `BundleError` writes nothing. Errors of the file system are passed on, and may leave some files
 * behind.
 *
 * Bundles can be unpacked on top of each other: directories are merged, and anything else that is in the way is
 * replaced and never followed. No other process may change the directory meanwhile.
 */
export async function unpackBundle(
  archive: Uint8Array,
  directory: string,
  options: UnpackOptions = {},
): Promise<Manifest> {
  const manifest = await verifyBundle(archive, options);
  await options.beforeWriting?.(manifest.unpackedBytes);

  await mkdir(directory, { recursive: true });
  for (const entry of manifest.entries) {
    const path = join(directory, entry.path);
    const existing = await lstat(path).catch(() => undefined);
    if (entry.kind === 'directory' && existing?.isDirectory() === true) continue;
    if (existing !== undefined) await rm(path, { recursive: true });
    if (entry.kind === 'directory') await mkdir(path, { mode: modeOf(entry) });
  }

  // All directories exist by now. On a file system that ignores case, a link can therefore not take the place of one.
  for await (const entry of readEntries(archive, options.limits ?? BUNDLE_LIMITS)) {
    const path = join(directory, entry.path);
    if (entry.kind === 'file') await writeFile(path, entry.content, { flag: 'wx', mode: modeOf(entry) });
    if (entry.kind === 'link') await symlink(entry.target, path);
  }
  return manifest;
}
