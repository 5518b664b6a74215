import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { open } from 'lmdb';
import type { Database, RootDatabase } from 'lmdb';
import { fillUp } from './lmdb-pages.js';
import { StorageError, storeDamaged } from './storage-error.js';

export type Tree = Database<Buffer, Buffer>;

/**
 * Returns a copy of the value of `key`. With damaged pages, LMDB may throw or return something other than bytes; this
 * function throws in both cases.
 */
export function getBytes(tree: Tree, key: Buffer): Buffer | undefined {
  const found: unknown = tree.getBinary(key);
  if (found === undefined || Buffer.isBuffer(found)) return found;
  throw new Error('LMDB gave something other than bytes');
}

/** Runs `read`, and converts LMDB's errors into `storeDamaged`. */
export function guarded<T>(directory: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof StorageError) throw error;
    const damage = storeDamaged(directory, error instanceof Error ? error.message : String(error));
    throw Object.assign(damage, { cause: error });
  }
}

/** The first 4 bytes of the value of `key` as a number; undefined when there is no such key. */
export function peekUint32(tree: Tree, key: Buffer): number | undefined {
  const found: unknown = tree.getBinaryFast(key);
  if (found === undefined) return undefined;
  if (!Buffer.isBuffer(found) || found.length < 4) throw new Error('LMDB gave something other than a record');
  return found.readUInt32BE(0);
}

/**
 * A read transaction: a consistent view of all databases at one moment. Close it soon. While it is open, LMDB can't
 * reuse the disk pages that this view refers to, so writes make the file grow.
 */
export interface EnvironmentReading {
  get(tree: Tree, key: Buffer): Buffer | undefined;
  /**
   * Returns copies of up to `limit` records after the key `after`, in key order. Stops early once they reach
   * `maxBytes`.
   */
  range(tree: Tree, after: Buffer | undefined, limit: number, maxBytes: number): readonly TreeRecord[];
  /** Ends the read transaction. Safe to call more than once. */
  close(): void;
}

export interface TreeRecord {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface Environment<Name extends string> {
  readonly trees: Readonly<Record<Name, Tree>>;
  /** Runs `write`, which may only put and remove keys, as one transaction. Resolves when it is durable on disk. */
  commit(write: (sink: WriteSink) => void): Promise<void>;
  openReading(): EnvironmentReading;
  close(): Promise<void>;
}

/** Collects the writes of one transaction. */
export interface WriteSink {
  put(tree: Tree, key: Buffer, value: Buffer): void;
  /**
   * Like `put`, but `key` must be higher than all existing keys in the database. This saves space, because LMDB can
   * fill each page completely instead of splitting it in half.
   */
  append(tree: Tree, key: Buffer, value: Buffer): void;
  remove(tree: Tree, key: Buffer): void;
  clear(tree: Tree): void;
}

export interface EnvironmentOptions<Name extends string> {
  /** The directory for the LMDB files. Nothing else may use it. */
  readonly path: string;
  /** True if `path` is the data file itself. LMDB then creates its lock file beside it, with the suffix `-lock`. */
  readonly isFile?: boolean;
  readonly treeNames: readonly Name[];
  readonly mapSizeBytes: number;
}

/**
 * Opens an LMDB environment with settings chosen for durability (see README.md). The `overlappingSync` option is off,
 * so a write resolves only after it is flushed. Compression and automatic batching are off too. All trees (LMDB's named
 * databases) are opened now, because opening one later could commit a half-finished transaction.
 */
export function openEnvironment<Name extends string>(options: EnvironmentOptions<Name>): Environment<Name> {
  const { isFile = false } = options;
  const file = isFile ? options.path : join(options.path, 'data.mdb');
  if (existsSync(file)) fillUp(file);
  const root: RootDatabase<Buffer, Buffer> = open({
    path: options.path,
    mapSize: options.mapSizeBytes,
    maxDbs: options.treeNames.length,
    noSubdir: isFile,
    overlappingSync: false,
    compression: false,
    eventTurnBatching: false,
    encoding: 'binary',
    keyEncoding: 'binary',
  });
  const trees = {} as Record<Name, Tree>;
  for (const name of options.treeNames) {
    trees[name] = root.openDB<Buffer, Buffer>({ name, encoding: 'binary', keyEncoding: 'binary' });
  }
  return {
    trees,
    commit: (write) => commit(root, write),
    openReading: () => openReading(root),
    close: () => root.close(),
  };
}

function openReading(root: RootDatabase<Buffer, Buffer>): EnvironmentReading {
  const transaction = root.useReadTransaction();
  let isOpen = true;
  return {
    get: (tree, key) => {
      for (const { value } of tree.getRange({ transaction, start: key, end: key, inclusiveEnd: true })) {
        return Buffer.from(value);
      }
      return undefined;
    },
    range: (tree, after, limit, maxBytes) => {
      const found: TreeRecord[] = [];
      let bytes = 0;
      const start = after === undefined ? {} : { start: after, exclusiveStart: true };
      for (const { key, value } of tree.getRange({ transaction, limit, ...start })) {
        // With the binary encoding, the package lmdb has copied the value already.
        found.push({ key: Buffer.from(key), value });
        bytes += value.length;
        if (bytes >= maxBytes) break;
      }
      return found;
    },
    close: () => {
      if (isOpen) transaction.done();
      isOpen = false;
    },
  };
}

async function commit(root: RootDatabase<Buffer, Buffer>, write: (sink: WriteSink) => void): Promise<void> {
  const appended: Promise<boolean>[] = [];
  const sink: WriteSink = {
    put: (tree, key, value) => void quiet(tree.put(key, value)),
    // The cast is needed because lmdb's type declaration for `put` lacks the options that its README documents. The
    // `append` option sets LMDB's MDB_APPEND flag.
    append: (tree, key, value) =>
      void appended.push(quiet((tree.put as unknown as PutWithOptions)(key, value, { append: true }))),
    remove: (tree, key) => void quiet(tree.remove(key)),
    clear: (tree) => void quiet(tree.clearAsync() as unknown as Promise<boolean>),
  };
  try {
    await root.batch(() => write(sink));
    for (const done of appended) {
      if (!(await done)) throw new Error('an append met a key that is not the highest of its tree');
    }
  } catch (error) {
    throw await causeOf(error);
  }
}

type PutWithOptions = (this: void, key: Buffer, value: Buffer, options: { append: true }) => Promise<boolean>;

/**
 * Ignores the rejection of one write's promise, which would otherwise be an unhandled rejection. No error is lost,
 * because the promise of the enclosing transaction rejects too.
 */
function quiet(promise: Promise<boolean>): Promise<boolean> {
  promise.catch((error: unknown) => causeOf(error));
  return promise;
}

/**
 * Unwraps a commit error. lmdb puts the cause into a second promise, `commitError`, which must be awaited or it becomes
 * an unhandled rejection.
 */
async function causeOf(error: unknown): Promise<unknown> {
  const reason = (error as { commitError?: Promise<unknown> }).commitError;
  if (reason === undefined) return error;
  try {
    await reason;
    return error;
  } catch (cause) {
    return cause;
  }
}
