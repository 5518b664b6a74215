import { createHash } from 'node:crypto';
import { chmod, lchown, lstat, mkdir, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BundleError, unpackBundle } from '@synod/bundles';
import type { RemoteFile } from '@synod/jobs';
import { requireRoom, whileRoomLasts } from '@synod/storage';
import { errnoOf } from '../../shared/platform/platform.js';
import { cacheDamaged } from './errors.js';

// These functions fill a working directory that no job can enter yet. None of them follows a link, so an earlier
// bundle can't redirect what a later one writes.

const COPY_CHUNK_BYTES = 1024 * 1024;

/** Unpacks a cached bundle on top of what `work` holds. Returns the size of its files. Throws `cacheDamaged`. */
export async function placeBundle(cached: string, sha256: string, work: string): Promise<number> {
  const archive = await readFile(cached).catch(missingAsDamage(cached));
  try {
    const beforeWriting = (bytes: number) => requireRoom(work, bytes, 'working');
    return (await unpackBundle(archive, work, { sha256, beforeWriting })).unpackedBytes;
  } catch (error) {
    throw error instanceof BundleError ? cacheDamaged(cached, error) : error;
  }
}

/** Copies a cached file into `work`, replacing whatever is in its way. Returns its size. Throws `cacheDamaged`. */
export async function placeFile(cached: string, file: RemoteFile, work: string, signal: AbortSignal): Promise<number> {
  const target = join(work, file.to);
  await createParents(work, file.to);
  await rm(target, { recursive: true, force: true });
  const source = await open(cached).catch(missingAsDamage(cached));
  const hash = createHash('sha256');
  let bytes = 0;
  async function* content(): AsyncGenerator<Buffer> {
    for await (const chunk of source.createReadStream({ highWaterMark: COPY_CHUNK_BYTES }) as AsyncIterable<Buffer>) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  }
  try {
    await writeFile(target, whileRoomLasts(work, content(), 'working'), {
      flag: 'wx',
      mode: file.executable ? 0o755 : 0o644,
      signal,
    });
  } finally {
    await source.close();
  }
  if (hash.digest('hex') !== file.sha256) throw cacheDamaged(cached);
  return bytes;
}

async function createParents(work: string, path: string): Promise<void> {
  let directory = work;
  for (const name of path.split('/').slice(0, -1)) {
    directory = join(directory, name);
    const existing = await lstat(directory).catch(() => undefined);
    if (existing?.isDirectory() === true) continue;
    await rm(directory, { force: true });
    await mkdir(directory, { mode: 0o755 });
  }
}

function missingAsDamage(cached: string): (error: unknown) => never {
  return (error) => {
    throw errnoOf(error) === 'ENOENT' ? cacheDamaged(cached, error) : error;
  };
}

/** Makes a user the owner of everything inside a directory. */
export function changeOwner(directory: string, { uid, gid }: { readonly uid: number; readonly gid: number }) {
  return forEachEntry(directory, (path) => lchown(path, uid, gid));
}

/** Clears the executable bits of all files inside a directory. */
export function forbidExecution(directory: string): Promise<void> {
  return forEachEntry(directory, async (path, isFile) => {
    if (isFile) await chmod(path, 0o644);
  });
}

async function forEachEntry(
  directory: string,
  action: (path: string, isFile: boolean) => Promise<void>,
): Promise<void> {
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) await forEachEntry(path, action);
    await action(path, entry.isFile());
  }
}
