import { randomUUID } from 'node:crypto';
import { renameSync } from 'node:fs';
import { mkdir, readdir, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Logger } from '@synod/base';
import { isShortage } from '../../shared/platform/errors.js';
import { errnoOf, messageOf } from '../../shared/platform/platform.js';
import { PreparationError } from './errors.js';

export interface DownloadCacheOptions {
  readonly directory: string;
  /** The total size of the cached files. Files that are being downloaded or read may exceed it meanwhile. */
  readonly maxBytes: number;
}

/** Something that can be downloaded into the cache. */
export interface Download {
  /** The file's name in the cache. Downloads with the same name are interchangeable. */
  readonly name: string;
  /** Writes the content to a new file, and rejects unless the content is complete and verified. */
  writeTo(path: string, signal: AbortSignal): Promise<void>;
}

interface Entry {
  readonly name: string;
  /** The size of the file, or 0 while it is being downloaded. */
  bytes: number;
  /** How many callers are waiting for the file or reading it. The file is evicted only if there are none. */
  users: number;
  /** Resolves when the file is complete. */
  ready: Promise<void>;
  /** Aborts the download. Undefined once the file is complete. */
  download: AbortController | undefined;
}

/** The subdirectory for files that are being written or deleted. It is emptied when the agent starts. */
const TEMPORARY = 'tmp';

/**
 * Keeps downloaded files on disk, and evicts the least recently used. A file gets its name only when it is complete.
 * Files are not flushed, because readers verify them on every use: jobs that run as the agent's user can change them.
 */
export class DownloadCache {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry>();
  #bytes = 0;
  #loaded: Promise<void> | undefined;

  constructor(
    readonly options: DownloadCacheOptions,
    readonly modules: { readonly clock: Clock; readonly log: Logger },
  ) {}

  /** Finds the files that an earlier agent left, and removes its unfinished downloads. Never rejects. */
  load(): Promise<void> {
    this.#loaded ??= this.#load().catch((error: unknown) => {
      if (errnoOf(error) !== 'ENOENT') this.modules.log.warn({ error: messageOf(error) }, 'the cache was not read');
    });
    return this.#loaded;
  }

  /**
   * Calls `read` with the path of the cached file, after downloading the file if necessary. Concurrent callers share
   * one download, which is aborted when all their signals are. If `read` rejects with `cacheDamaged`, the file is
   * downloaded again and `read` is called once more.
   */
  async use<Result>(download: Download, signal: AbortSignal, read: (path: string) => Promise<Result>): Promise<Result> {
    await this.load();
    try {
      return await this.#useOnce(download, signal, read);
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.modules.log.warn({ name: download.name }, 'a cached file is damaged: downloading it again');
      return this.#useOnce(download, signal, read);
    }
  }

  async #useOnce<Result>(download: Download, signal: AbortSignal, read: (path: string) => Promise<Result>) {
    signal.throwIfAborted();
    const entry = this.#entries.get(download.name) ?? this.#startDownload(download);
    entry.users += 1;
    try {
      await unlessAborted(entry.ready, signal);
      await this.#markUsed(entry);
      return await read(this.#pathOf(entry));
    } catch (error) {
      if (isDamage(error)) await this.#remove(entry);
      // The cache must not be the reason why the host has no space for jobs.
      if (isShortage(error)) await this.#evictDownTo(0);
      throw error;
    } finally {
      await this.#release(entry);
    }
  }

  #startDownload(download: Download): Entry {
    const abort = new AbortController();
    const entry: Entry = { name: download.name, bytes: 0, users: 0, ready: Promise.resolve(), download: abort };
    this.#entries.set(entry.name, entry);
    entry.ready = this.#download(entry, download, abort.signal);
    return entry;
  }

  async #download(entry: Entry, download: Download, signal: AbortSignal): Promise<void> {
    const temporary = this.#temporaryPath();
    try {
      await mkdir(join(this.options.directory, TEMPORARY), { recursive: true, mode: 0o700 });
      await download.writeTo(temporary, signal);
      const { size } = await stat(temporary);
      signal.throwIfAborted();
      renameSync(temporary, this.#pathOf(entry));
      entry.download = undefined;
      entry.bytes = size;
      this.#bytes += size;
    } catch (error) {
      await this.#remove(entry);
      await rm(temporary, { force: true });
      throw error;
    }
  }

  /** Moves the entry to the end of the eviction order. The file's time keeps that order across a restart. */
  async #markUsed(entry: Entry): Promise<void> {
    if (this.#entries.get(entry.name) !== entry) return;
    this.#entries.delete(entry.name);
    this.#entries.set(entry.name, entry);
    const now = new Date(this.modules.clock.wallMs());
    // A missing file is left for the reader to notice.
    await utimes(this.#pathOf(entry), now, now).catch(() => undefined);
  }

  async #release(entry: Entry): Promise<void> {
    entry.users -= 1;
    if (entry.users > 0) return;
    // A file that is larger than the whole cache is removed first, so that it doesn't push out all the others.
    if (entry.download !== undefined || entry.bytes > this.options.maxBytes) await this.#remove(entry);
    await this.#evictDownTo(this.options.maxBytes);
  }

  async #evictDownTo(maxBytes: number): Promise<void> {
    for (const entry of this.#entries.values()) {
      if (this.#bytes <= maxBytes) return;
      if (entry.users === 0) await this.#remove(entry);
    }
  }

  /** Forgets the entry at once, and then aborts its download or deletes its file. Never rejects. */
  async #remove(entry: Entry): Promise<void> {
    if (this.#entries.get(entry.name) !== entry) return;
    this.#entries.delete(entry.name);
    this.#bytes -= entry.bytes;
    if (entry.download !== undefined) return entry.download.abort();
    // Deleting a large file takes time, during which a new download may need the name.
    let path = this.#temporaryPath();
    try {
      renameSync(this.#pathOf(entry), path);
    } catch {
      // A full disk may refuse the new name.
      path = this.#pathOf(entry);
    }
    await rm(path, { force: true }).catch((error: unknown) =>
      this.modules.log.warn({ path, error: messageOf(error) }, 'a cached file could not be removed'),
    );
  }

  async #load(): Promise<void> {
    const { directory, maxBytes } = this.options;
    await rm(join(directory, TEMPORARY), { recursive: true, force: true });
    const files: { name: string; bytes: number; usedAtMs: number }[] = [];
    for (const found of await readdir(directory, { withFileTypes: true })) {
      if (!found.isFile()) continue;
      const { size, mtimeMs } = await stat(join(directory, found.name));
      files.push({ name: found.name, bytes: size, usedAtMs: mtimeMs });
    }
    for (const { name, bytes } of files.sort((a, b) => a.usedAtMs - b.usedAtMs)) {
      this.#entries.set(name, { name, bytes, users: 0, ready: Promise.resolve(), download: undefined });
      this.#bytes += bytes;
    }
    await this.#evictDownTo(maxBytes);
  }

  #pathOf({ name }: Entry): string {
    return join(this.options.directory, name);
  }

  #temporaryPath(): string {
    return join(this.options.directory, TEMPORARY, randomUUID());
  }
}

function isDamage(error: unknown): boolean {
  return error instanceof PreparationError && error.code === 'cacheDamaged';
}

/** Settles like `work`, or rejects as soon as the signal aborts. */
function unlessAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason as Error);
    signal.addEventListener('abort', onAbort, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}
