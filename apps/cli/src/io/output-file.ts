// Writes to a path that the user has named, without destroying a file that was named by mistake.
import { fstatSync, statSync, type Stats } from 'node:fs';
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isatty } from 'node:tty';
import { CliError } from '../errors/failure.js';
import { writeAtomically, writeFailure } from './atomic-write.js';
import { dataForTerminal } from './safe-io.js';

/** The names of open file descriptors. They are links, which a rename would replace in place of their targets. */
const DESCRIPTOR = /^\/(?:dev\/std(?:in|out|err)|(?:dev|proc\/(?:self|\d+))\/fd\/\d+)$/;

/** What a command writes. */
export interface OutputKind {
  /** The name for messages, such as `backup`. */
  readonly name: string;
  /** Whether an existing file is of this kind, and so may be replaced. It may reject if the file can't be read. */
  readonly matches: (path: string) => boolean | Promise<boolean>;
}

/** Whether the path is `-`, or another name of this process's standard output, such as `/dev/stdout`. */
export function isStandardOutput(path: string): boolean {
  if (path === '-') return true;
  const named = statOf(path);
  const output = fstatSync(1);
  return named?.dev === output.dev && named.ino === output.ino;
}

/** Whether the path leads to a pipe, a device or an open file descriptor, which must be written to and never replaced. */
export function isStream(path: string): boolean {
  const found = statOf(path);
  return DESCRIPTOR.test(resolve(path)) || (found !== undefined && !found.isFile() && !found.isDirectory());
}

/** Throws if the path leads to a file that is neither empty nor of the given kind. @throws CliError `fileExists` */
export async function refuseUnrelatedFile(path: string, { name, matches }: OutputKind): Promise<void> {
  const found = statOf(path);
  if (found === undefined || !found.isFile() || found.size === 0) return;
  let problem = `is no ${name}`;
  try {
    if (await matches(path)) return;
  } catch (error) {
    problem = `can't be read (${(error as NodeJS.ErrnoException).code})`;
  }
  throw new CliError('fileExists', `${path} exists and ${problem}: name another file, or replace it with --force`);
}

/** Writes to a stream directly, and to a file atomically. Returns the number of bytes. */
export async function writeOutputFile(
  path: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { name }: OutputKind,
): Promise<number> {
  if (!isStream(path)) return writeAtomically(resolve(path), chunks, `the ${name}`);
  try {
    return await writeStream(path, chunks);
  } catch (error) {
    throw writeFailure(error, `the ${name}`);
  }
}

async function writeStream(path: string, chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<number> {
  const handle = await open(path, 'w');
  const isTerminal = isatty(handle.fd);
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      await handle.appendFile(isTerminal ? dataForTerminal(chunk) : chunk);
      bytes += chunk.length;
    }
    return bytes;
  } finally {
    await handle.close();
  }
}

/** Returns undefined if the path can't be followed. Writing to it then reports why. */
function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
