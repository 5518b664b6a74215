import type { Dirent } from 'node:fs';
import { mkdir, open, opendir, stat, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ConcurrencyLimiter } from '@synod/rpc';
import { regroup } from './regroup.js';
import { withTimeLimit } from './time-limit.js';
import type { TimeLimit } from './time-limit.js';
import { missing, unavailable } from './value-store.js';
import type { StoredObject, ValueStore } from './value-store.js';

const CHUNK_BYTES = 256 * 1024;
/** A large file is flushed after each such part, so that no single flush takes long. */
const FLUSH_BYTES = 16 * 1024 * 1024;
/**
 * The most file operations at a time. On a network file system that hangs, each one blocks a thread of Node's pool,
 * which has four. The other threads must stay free for the coordinator's log.
 */
const MAX_OPERATIONS = 2;
const PRIVATE_DIRECTORY = 0o700;
const PRIVATE_FILE = 0o600;

/** Rejects if the disk that holds `directory` can't spare `bytes`. */
export type RoomCheck = (directory: string, bytes: number) => Promise<void>;

/** Keeps each object in a file, whose path below the root is the object's key. */
export class DirectoryStore implements ValueStore {
  private readonly operations = new ConcurrencyLimiter(MAX_OPERATIONS);

  constructor(
    private readonly root: string,
    private readonly limit: TimeLimit,
    private readonly requireRoom?: RoomCheck,
  ) {}

  async create(): Promise<void> {
    const created = await this.run(() => mkdir(this.root, { recursive: true, mode: PRIVATE_DIRECTORY }));
    if (created !== undefined) await this.flushDirectory(dirname(this.root));
  }

  async write(key: string, body: AsyncIterable<Uint8Array>, sizeBytes: number): Promise<void> {
    const path = join(this.root, key);
    const file = await this.createFile(path);
    try {
      let unflushedBytes = 0;
      let remainingBytes = sizeBytes;
      for await (const chunk of regroup(body, Math.min(CHUNK_BYTES, sizeBytes))) {
        await this.writeChunk(file, chunk, remainingBytes);
        remainingBytes -= chunk.length;
        unflushedBytes += chunk.length;
        if (unflushedBytes < FLUSH_BYTES) continue;
        await this.run(() => file.datasync());
        unflushedBytes = 0;
      }
      await this.run(() => file.sync());
    } finally {
      this.release(file);
    }
    await this.flushDirectory(dirname(path));
    // The folder may be new, and another write that has created it may not have flushed the root yet.
    await this.flushDirectory(this.root);
  }

  async *read(key: string): AsyncGenerator<Uint8Array, void, undefined> {
    const file = await this.ifExists(() => open(join(this.root, key), 'r'));
    if (file === undefined) throw missing(key);
    try {
      for (;;) {
        const { buffer, bytesRead } = await this.run(() => file.read(Buffer.allocUnsafe(CHUNK_BYTES)));
        if (bytesRead === 0) return;
        yield buffer.subarray(0, bytesRead);
      }
    } finally {
      this.release(file);
    }
  }

  async has(key: string): Promise<boolean> {
    return (await this.ifExists(() => stat(join(this.root, key)))) !== undefined;
  }

  async *list(folder: string): AsyncGenerator<StoredObject, void, undefined> {
    for await (const entry of this.entries(join(this.root, folder))) {
      if (entry.isFile()) yield { key: `${folder}/${entry.name}` };
    }
  }

  /** A directory has no multipart uploads: `list` shows the file of an unfinished write. */
  async *listUploads(): AsyncGenerator<StoredObject, void, undefined> {
    yield* [];
  }

  async *folders(): AsyncGenerator<string, void, undefined> {
    for await (const entry of this.entries(this.root)) {
      if (entry.isDirectory()) yield entry.name;
    }
  }

  async delete({ key }: StoredObject): Promise<void> {
    await this.ifExists(() => unlink(join(this.root, key)));
  }

  close(): void {
    // No file stays open between calls.
  }

  /** Asks for room for the whole rest of the object, so that an object that can't fit fails with its first chunk. */
  private writeChunk(file: FileHandle, chunk: Uint8Array, remainingBytes: number): Promise<void> {
    return this.run(async () => {
      if (remainingBytes > 0) await this.requireRoom?.(this.root, remainingBytes);
      await file.writeFile(chunk);
    });
  }

  private async createFile(path: string): Promise<FileHandle> {
    const create = () => open(path, 'wx', PRIVATE_FILE);
    const file = await this.ifExists(create);
    if (file !== undefined) return file;
    // This isn't recursive, so it never creates the root, which may be on a file system that is not mounted.
    await this.run(() => mkdir(dirname(path), PRIVATE_DIRECTORY).catch(ignore('EEXIST')));
    return this.run(create);
  }

  private async *entries(path: string): AsyncGenerator<Dirent, void, undefined> {
    const directory = await this.ifExists(() => opendir(path));
    if (directory === undefined) return;
    try {
      for (;;) {
        const entry = await this.run(() => directory.read());
        if (entry === null) return;
        yield entry;
      }
    } finally {
      this.release(directory);
    }
  }

  private flushDirectory(path: string): Promise<void> {
    return this.run(async () => {
      const directory = await open(path, 'r');
      // Some network file systems can't flush a directory, because they change it synchronously.
      await directory
        .sync()
        .catch(ignore('EINVAL'))
        .finally(() => directory.close());
    });
  }

  /** Resolves with undefined if the operation's file doesn't exist. Rejects if the root doesn't exist either. */
  private async ifExists<Result>(operation: () => Promise<Result>): Promise<Result | undefined> {
    const result = await this.run(() => operation().catch(ignore('ENOENT')));
    if (result !== undefined) return result;
    const root = await this.run(() => stat(this.root).catch(ignore('ENOENT')));
    if (root === undefined) throw unavailable('the directory does not exist');
    return undefined;
  }

  /** An operation that times out keeps its turn until it has ended, because it still blocks its thread. */
  private run<Result>(operation: () => Promise<Result>): Promise<Result> {
    const { timers, timeoutMs } = this.limit;
    return withTimeLimit(this.limit, async (signal) => {
      const leave = await this.operations.enter({ timers, atMostMs: timeoutMs, signal });
      if (leave === undefined) throw unavailable('earlier file operations have not ended');
      try {
        return await operation();
      } catch (error) {
        throw unavailable((error as Error).message, error);
      } finally {
        leave();
      }
    });
  }

  /** Closes a handle in the background, however long it has to wait for its turn. Its data is flushed or abandoned. */
  private release(handle: { close(): Promise<void> }): void {
    void this.operations.enter().then((leave) => handle.close().then(leave, leave));
  }
}

function ignore(code: string): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (error.code !== code) throw error;
    return undefined;
  };
}
