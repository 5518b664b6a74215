import type { Dirent } from 'node:fs';
import { mkdir, open, opendir, stat, unlink } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ConcurrencyLimiter } from '@synod/rpc';
import { regroup } from './regroup.js';
import { withTimeLimit } from './time-limit.js';
import type { TimeLimit } from './time-limit.js';
import { missing, unavailable } from './value-store.js';
import type { ByteRange, StoredObject, ValueStore } from './value-store.js';

const CHUNK_BYTES = 256 * 1024;
/** A large file is flushed after each such part, so that no single flush takes long. */
const FLUSH_BYTES = 16 * 1024 * 1024;
/**
 * The most file operations at a time. On a network file system that hangs, each one blocks a thread of Node's pool,
 * which has four. The other threads must stay free for the coordinator's log.
 */
const MAX_OPERATIONS = 2;
/** The path of the root, relative to itself. */
const ROOT = '.';
const PRIVATE_DIRECTORY = 0o700;
const PRIVATE_FILE = 0o600;

/** Rejects if the disk that holds `directory` can't spare `bytes`. */
export type RoomCheck = (directory: string, bytes: number) => Promise<void>;

type Handle = Pick<FileHandle, 'close'>;
type Operation<Result> = (path: string) => Promise<Result>;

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
    const file = await this.createFile(key);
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

  async *read(key: string, range?: ByteRange): AsyncGenerator<Uint8Array, void, undefined> {
    const file = await this.unlessCertainlyAbsent(key, (path) => open(path, 'r'));
    if (file === undefined) throw missing(key);
    try {
      let position = range?.offset ?? 0;
      const end = position + (range?.sizeBytes ?? Infinity);
      while (position < end) {
        const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, end - position));
        const { bytesRead } = await this.run(() => file.read({ buffer, position }));
        if (bytesRead === 0) return;
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    } finally {
      this.release(file);
    }
  }

  /** Every upload asks for a name that is absent, so this doesn't list the folder, which may be very large. */
  async has(key: string): Promise<boolean> {
    const folder = await this.unlessCertainlyAbsent(dirname(key), (path) => stat(path));
    return folder !== undefined && (await this.ifExists(key, (path) => stat(path))) !== undefined;
  }

  async *list(folder: string): AsyncGenerator<StoredObject, void, undefined> {
    for await (const entry of this.entries(folder)) {
      if (entry.isFile()) yield { key: `${folder}/${entry.name}` };
    }
  }

  /** A directory has no multipart uploads: `list` shows the file of an unfinished write. */
  async *listUploads(): AsyncGenerator<StoredObject, void, undefined> {
    yield* [];
  }

  async *folders(): AsyncGenerator<string, void, undefined> {
    for await (const entry of this.entries(ROOT)) {
      if (entry.isDirectory()) yield entry.name;
    }
  }

  async delete({ key }: StoredObject): Promise<void> {
    await this.ifExists(key, (path) => unlink(path).then(() => true));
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

  private async createFile(key: string): Promise<FileHandle> {
    const path = join(this.root, key);
    const create = () => open(path, 'wx', PRIVATE_FILE);
    const file = await this.ifExists(key, create);
    if (file !== undefined) return file;
    // This isn't recursive, so it never creates the root, which may be on a file system that is not mounted.
    await this.run(() => mkdir(dirname(path), PRIVATE_DIRECTORY).catch(ignore('EEXIST')));
    return this.run(create);
  }

  private async *entries(folder: string): AsyncGenerator<Dirent, void, undefined> {
    const directory = await this.unlessCertainlyAbsent(folder, (path) => opendir(path));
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

  /**
   * Runs an operation on a name below the root. Resolves with undefined if the name doesn't exist, and rejects if the
   * root doesn't exist either. An NFS client remembers that a name was absent, even after another host has created it.
   * Opening a directory makes the client ask the server for changes, so the operation is repeated after that.
   */
  private async ifExists<Result>(name: string, operation: Operation<Result>): Promise<Result | undefined> {
    const once = () => this.run(() => operation(join(this.root, name)).catch(ignore('ENOENT')));
    const result = await once();
    if (result !== undefined) return result;
    if (!(await this.revalidate(ROOT))) throw unavailable('the directory does not exist');
    if (dirname(name) !== ROOT) await this.revalidate(dirname(name));
    return once();
  }

  /** Opens and closes a folder. Resolves with false if it doesn't exist. */
  private revalidate(folder: string): Promise<boolean> {
    return this.run(async () => {
      const directory = await opendir(join(this.root, folder)).catch(ignore('ENOENT'));
      await directory?.close();
      return directory !== undefined;
    });
  }

  /**
   * Like {@link ifExists}, but rejects if the listing of the parent has the name. A FUSE mount may remember an absence
   * for a fixed time, whatever happens to the directory.
   */
  private async unlessCertainlyAbsent<Result>(name: string, operation: Operation<Result>): Promise<Result | undefined> {
    const result = await this.ifExists(name, operation);
    if (result !== undefined || name === ROOT || !(await this.isListed(name))) return result;
    // The name may have been created just before the listing.
    const repeated = await this.ifExists(name, operation);
    if (repeated === undefined) throw unavailable(`the file system lists ${name}, but can't open it yet`);
    return repeated;
  }

  private async isListed(name: string): Promise<boolean> {
    const wanted = basename(name);
    for await (const entry of this.entries(dirname(name))) {
      if (entry.name === wanted) return true;
    }
    return false;
  }

  /** An operation that times out keeps its turn until it has ended, because it still blocks its thread. */
  private run<Result>(operation: () => Promise<Result>): Promise<Result> {
    const { timers, timeoutMs } = this.limit;
    return withTimeLimit(this.limit, async (signal) => {
      const leave = await this.operations.enter({ timers, atMostMs: timeoutMs, signal });
      if (leave === undefined) throw unavailable('earlier file operations have not ended');
      try {
        const result = await operation();
        // After a timeout, no caller is left to close what the operation has opened.
        if (signal.aborted && isHandle(result)) this.release(result);
        return result;
      } catch (error) {
        throw unavailable((error as Error).message, error);
      } finally {
        leave();
      }
    });
  }

  /** Closes a handle in the background, however long it has to wait for its turn. Its data is flushed or abandoned. */
  private release(handle: Handle): void {
    void this.operations.enter().then((leave) => handle.close().then(leave, leave));
  }
}

function isHandle(result: unknown): result is Handle {
  return typeof result === 'object' && result !== null && 'close' in result;
}

function ignore(code: string): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (error.code !== code) throw error;
    return undefined;
  };
}
