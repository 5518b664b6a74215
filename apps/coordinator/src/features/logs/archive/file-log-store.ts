import { constants } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory, spareRoom } from '@synod/storage';
import type { DiskSpace } from '@synod/storage';
import type { LogStore } from './log-store.js';
import { bytesIn, decodeManifest, encodeManifest, keyOf } from './manifest.js';
import type { LogId, Manifest } from './manifest.js';

const MANIFEST = '.manifest';
const OUTPUT = '.output';
const NEW_MANIFEST = 'manifest.new';
/** The least space that the archive counts for a file. */
const BYTES_PER_INODE = 4_096;

/**
 * Keeps each log in two files: its pieces one after another, and its manifest. Unlike a database file, these give their
 * space back to the disk when a log is removed. Output is flushed before the manifest that lists it is replaced, so a
 * crash leaves an earlier state of a log, or none.
 */
export class FileLogStore implements LogStore {
  readonly isShared = false;

  /** The directory is created with the first log, so a coordinator can start on a full disk. */
  constructor(
    private readonly directory: string,
    private readonly measureDisk: () => Promise<DiskSpace>,
  ) {}

  /** Also removes what a crash has left behind, and logs whose manifests are damaged. */
  async list(): Promise<Manifest[]> {
    const names = (await unlessMissing(readdir(this.directory))) ?? [];
    const manifests: Manifest[] = [];
    const leftovers = new Set(names);
    for (const name of names.filter((it) => it.endsWith(MANIFEST))) {
      const manifest = decodeManifest(await readFile(join(this.directory, name)));
      if (manifest === undefined || !leftovers.delete(nameOf(manifest, OUTPUT))) continue;
      leftovers.delete(name);
      manifests.push(manifest);
    }
    for (const name of leftovers) await rm(join(this.directory, name), { force: true, recursive: true });
    return manifests;
  }

  async manifest(id: LogId): Promise<Manifest | undefined> {
    return decodeManifest(await unlessMissing(readFile(this.pathOf(id, MANIFEST))));
  }

  async piece(manifest: Manifest, index: number): Promise<Buffer | undefined> {
    const file = await unlessMissing(open(this.pathOf(manifest, OUTPUT), 'r'));
    if (file === undefined) return undefined;
    try {
      const buffer = Buffer.allocUnsafe(manifest.pieces[index]?.bytes ?? 0);
      const { bytesRead } = await file.read(buffer, 0, buffer.length, bytesIn(manifest.pieces.slice(0, index)));
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  async append(manifest: Manifest, bytes: Buffer): Promise<void> {
    if (bytes.length > 0) await this.writeOutput(manifest, bytes);
    const temporary = join(this.directory, NEW_MANIFEST);
    await writeFile(temporary, encodeManifest(manifest), { mode: 0o600 });
    await rename(temporary, this.pathOf(manifest, MANIFEST));
  }

  async remove(ids: readonly LogId[]): Promise<void> {
    for (const id of ids) {
      await rm(this.pathOf(id, MANIFEST), { force: true });
      await rm(this.pathOf(id, OUTPUT), { force: true });
    }
    await unlessMissing(flushDirectory(this.directory));
  }

  /** Short logs can use up a small disk's inodes before its bytes. The replicated log needs both. */
  async spareBytes(): Promise<number> {
    const { bytes, inodes } = spareRoom(await this.measureDisk(), 'evictable');
    return Math.min(bytes, inodes * BYTES_PER_INODE);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  private async writeOutput(manifest: Manifest, bytes: Buffer): Promise<void> {
    const start = bytesIn(manifest.pieces) - bytes.length;
    if (start === 0) await mkdir(this.directory, { recursive: true, mode: 0o700 });
    // The file may be longer than its manifest says, after a crash. So write at a position instead of appending.
    const file = await open(this.pathOf(manifest, OUTPUT), constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      for (let written = 0; written < bytes.length;) {
        const { bytesWritten } = await file.write(bytes, written, bytes.length - written, start + written);
        written += bytesWritten;
      }
      await file.datasync();
    } finally {
      await file.close();
    }
  }

  private pathOf(id: LogId, suffix: string): string {
    return join(this.directory, nameOf(id, suffix));
  }
}

function nameOf(id: LogId, suffix: string): string {
  return encodeURIComponent(keyOf(id)) + suffix;
}

async function unlessMissing<Value>(operation: Promise<Value>): Promise<Value | undefined> {
  try {
    return await operation;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
