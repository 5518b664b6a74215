import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { errnoOf } from '../platform/platform.js';

/**
 * The longest Unix socket path that the agent uses, in bytes. It stays below the system's limit: 108 bytes on Linux and
 * 104 elsewhere, including the terminating zero.
 */
const MAX_SOCKET_PATH_BYTES = 100;

/** The paths in an agent's data directory. */
export interface DataDirectory {
  readonly root: string;
  readonly attempts: string;
  /** Downloaded bundles and fetched files. The directory is created with the first download. */
  readonly cache: string;
  readonly guard: string;
  readonly guardLog: string;
  readonly spool: string;
  readonly incarnationFile: string;
}

export function dataDirectory(path: string): DataDirectory {
  const root = resolve(path);
  return {
    root,
    attempts: join(root, 'attempts'),
    cache: join(root, 'cache'),
    guard: join(root, 'guard'),
    guardLog: join(root, 'guard', 'guard.log'),
    spool: join(root, 'spool'),
    incarnationFile: join(root, 'incarnation.json'),
  };
}

/**
 * Creates any missing parts of the data directory, accessible only to the agent's user. Attempts that run as another
 * user therefore get their working directories elsewhere (see `shared/execution/work-directory.ts`).
 */
export function createDataDirectory(directory: DataDirectory): void {
  mkdirSync(directory.root, { recursive: true, mode: 0o700 });
  mkdirSync(directory.attempts, { recursive: true, mode: 0o700 });
  mkdirSync(directory.guard, { recursive: true, mode: 0o700 });
  mkdirSync(directory.spool, { recursive: true, mode: 0o700 });
}

/**
 * Returns the path of the Unix socket through which the agent talks to its guard process. The socket is normally in the
 * data directory. If that path is too long for a socket, a private temporary directory is used, and the path is written
 * to the file `guard/socket` so that operators can find it.
 */
export function guardSocketPath(directory: DataDirectory, temporary: string = tmpdir()): string {
  const preferred = join(directory.guard, 'guard.sock');
  if (Buffer.byteLength(preferred) <= MAX_SOCKET_PATH_BYTES) return preferred;
  const digest = createHash('sha256').update(directory.root).digest('hex').slice(0, 16);
  const short = join(temporary, `synod-${process.getuid?.() ?? 0}-${digest}`);
  mkdirSync(short, { recursive: true, mode: 0o700 });
  const path = join(short, 'g.sock');
  writeFileSync(join(directory.guard, 'socket'), `${path}\n`);
  return path;
}

/** Files of one attempt. `work` is its default working directory. */
export interface AttemptDirectory {
  readonly root: string;
  readonly work: string;
  /** An empty file that marks a working directory with copies of `files`, `fetch` or stored outputs. */
  readonly preparedFile: string;
  /** A result that is too large for a report, with its secrets masked, until it is in the value store. */
  readonly largeResultFile: string;
  readonly startedFile: string;
  readonly endedFile: string;
}

export function attemptKey(jobId: string, attempt: number): string {
  return `${jobId}.${attempt}`;
}

/** The inverse of {@link attemptKey}. */
export function parseAttemptKey(key: string): { readonly jobId: string; readonly attempt: number } {
  const dot = key.lastIndexOf('.');
  return { jobId: key.slice(0, dot), attempt: Number(key.slice(dot + 1)) };
}

export function attemptDirectory(directory: DataDirectory, key: string): AttemptDirectory {
  // Escape the attempt's key, so that it can never name a path outside the `attempts` directory. This is only a
  // precaution, since job ids are alphanumeric.
  const root = join(directory.attempts, encodeURIComponent(key));
  return {
    root,
    work: join(root, 'work'),
    preparedFile: join(root, 'prepared'),
    largeResultFile: join(root, 'large-result'),
    startedFile: join(root, 'started.json'),
    endedFile: join(root, 'ended.json'),
  };
}

/**
 * Writes an attempt's `started.json` or `ended.json`. Each is written once, so it needs no temporary file: if the
 * writer is killed halfway, {@link readJsonFile} treats the file as missing. The file is not flushed to disk, because a
 * host crash ends the attempt anyway.
 */
export function writeAttemptRecord(path: string, value: unknown): void {
  writeFileSync(path, JSON.stringify(value), { mode: 0o600 });
}

/** Replaces a JSON file atomically, so that readers see either the old or the new value. The file is not flushed. */
export function writeJsonFile(path: string, value: unknown): void {
  const temporary = join(dirname(path), `.${process.pid}.tmp`);
  writeFileSync(temporary, JSON.stringify(value), { mode: 0o600 });
  renameSync(temporary, path);
}

/** Returns undefined if the file is missing or isn't valid JSON, as can happen after a crash. */
export function readJsonFile(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if (errnoOf(error) === 'ENOENT' || errnoOf(error) === 'ENOTDIR' || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
