import { createHash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { posix } from 'node:path';
import { BundleError, encodeHeader, END_OF_ARCHIVE, formatSize } from '@synod/bundles';
import { isExecutable, normalizeRelativePath, paddingBytes } from '@synod/bundles';
import type { Output } from '@synod/jobs';
import type { ValueSource } from '@synod/rpc';
import { OUTPUTS_MAX_BYTES } from '@synod/wire/limits';
import type { HostUser } from '../../shared/platform/user.js';
import { isShortage } from '../../shared/platform/errors.js';
import { errnoOf } from '../../shared/platform/platform.js';
import { outputChanged, outputUnusable, ValueError } from './errors.js';
import { OpenEntry } from './open-entry.js';

const CHUNK_BYTES = 256 * 1024;

/** Where a command has left its outputs. */
export interface OutputPlace {
  /** The command's working directory, or with `subdirectory` its parent. */
  readonly directory: string;
  /** The rest of the way to the working directory, which the command could have replaced with a link. */
  readonly subdirectory?: string;
  /** True if the job chose the directory. The job's user must then be able to reach it. */
  readonly isChosenByJob: boolean;
  /** The user that ran the command, if that is not the agent's own. */
  readonly user: HostUser | undefined;
}

/** An output that is ready for its upload. Reading it throws `outputUnusable` if it has changed since it was found. */
export interface OutputSource extends ValueSource {
  readonly output: Omit<Output, 'value'>;
}

/**
 * Finds and measures all outputs, so that nothing is uploaded for an attempt that must fail. Throws {@link ValueError}
 * if the job is at fault.
 */
export async function findOutputs(
  place: OutputPlace,
  paths: readonly string[],
  signal: AbortSignal,
  maxBytes = OUTPUTS_MAX_BYTES,
): Promise<OutputSource[]> {
  const sources: OutputSource[] = [];
  let totalBytes = 0;
  for (const path of paths) {
    const source = await measure(place, path, signal);
    totalBytes += source.sizeBytes;
    if (totalBytes > maxBytes) {
      const limit = `all outputs together may have ${formatSize(maxBytes)}`;
      throw outputUnusable(path, `has ${formatSize(source.sizeBytes)}, and ${limit}`);
    }
    sources.push(source);
  }
  return sources;
}

/** A directory is walked twice, because an upload declares its size first, and a list of its files would be unbounded. */
async function measure(place: OutputPlace, path: string, signal: AbortSignal): Promise<OutputSource> {
  const versions = createHash('sha256');
  let output: OutputSource['output'] = { path };
  let sizeBytes = 0;
  for await (const entry of entriesOf(place, path)) {
    signal.throwIfAborted();
    versions.update(versionOf(entry));
    if (entry.path !== path) {
      sizeBytes += Buffer.concat(headerOf(entry, path)).length + sizeOf(entry) + paddingBytes(sizeOf(entry));
    } else if (entry.stats.isDirectory()) {
      output = { path, isDirectory: true };
      sizeBytes = END_OF_ARCHIVE.length;
    } else {
      if (isExecutable(Number(entry.stats.mode))) output = { path, executable: true };
      sizeBytes = sizeOf(entry);
    }
  }
  const version = versions.digest('hex');
  return { output, sizeBytes, open: () => inFullChunks(read(place, output, version)) };
}

async function* read(place: OutputPlace, output: OutputSource['output'], version: string): AsyncGenerator<Buffer> {
  const versions = createHash('sha256');
  for await (const entry of entriesOf(place, output.path)) {
    versions.update(versionOf(entry));
    const isInArchive = entry.path !== output.path;
    if (isInArchive) yield* headerOf(entry, output.path);
    if (entry.stats.isFile()) yield* contentOf(entry);
    if (isInArchive) yield Buffer.alloc(paddingBytes(sizeOf(entry)));
  }
  if (versions.digest('hex') !== version) throw outputChanged(output.path);
  if (output.isDirectory) yield END_OF_ARCHIVE;
}

async function* contentOf(file: OpenEntry): AsyncGenerator<Buffer> {
  for (let position = 0; position < sizeOf(file);) {
    const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, sizeOf(file) - position));
    const { bytesRead } = await file.handle.read(chunk, 0, chunk.length, position);
    if (bytesRead === 0) throw outputChanged(file.path);
    position += bytesRead;
    yield chunk.subarray(0, bytesRead);
  }
  const stats = await file.handle.stat({ bigint: true });
  if (versionOf({ path: file.path, stats }) !== versionOf(file)) throw outputChanged(file.path);
}

/** Joins small pieces, because each piece of an upload costs a message. */
async function* inFullChunks(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held: Buffer[] = [];
  let heldBytes = 0;
  for await (const piece of pieces) {
    held.push(piece);
    heldBytes += piece.length;
    if (heldBytes < CHUNK_BYTES) continue;
    yield held.length === 1 ? piece : Buffer.concat(held);
    held = [];
    heldBytes = 0;
  }
  yield Buffer.concat(held);
}

function versionOf({ path, stats }: Pick<OpenEntry, 'path' | 'stats'>): string {
  return `${path}\0${stats.ino} ${stats.mode} ${stats.size} ${stats.mtimeNs}\0`;
}

function sizeOf({ stats }: OpenEntry): number {
  return stats.isFile() ? Number(stats.size) : 0;
}

function headerOf(entry: OpenEntry, outputPath: string): Buffer[] {
  let path: string;
  try {
    path = normalizeRelativePath(posix.relative(`/${outputPath}`, `/${entry.path}`));
  } catch (error) {
    if (!(error instanceof BundleError)) throw error;
    throw outputUnusable(outputPath, `can't be stored: ${error.message}`);
  }
  if (entry.stats.isDirectory()) return encodeHeader({ kind: 'directory', path }, 0);
  return encodeHeader({ kind: 'file', path, executable: isExecutable(Number(entry.stats.mode)) }, sizeOf(entry));
}

/** Yields an output and then everything in it. Each entry stays open until the next one is requested. */
async function* entriesOf(place: OutputPlace, path: string): AsyncGenerator<OpenEntry> {
  const output = await openOutput(place, path).catch((error: unknown) => {
    if (!['ENOENT', 'ENOTDIR'].includes(errnoOf(error))) throw blamingOutput(error, path);
    const where = place.isChosenByJob ? place.directory : 'its working directory';
    const message = `the command has not created its output ${JSON.stringify(path)} in ${where}`;
    throw new ValueError({ code: 'outputMissing', path }, message);
  });
  yield* walk(output);
}

async function* walk(entry: OpenEntry): AsyncGenerator<OpenEntry> {
  let current = entry.path;
  try {
    await entry.checkAccess('r');
    yield entry;
    if (!entry.stats.isDirectory()) return;
    for (const name of await entry.names()) {
      current = posix.join(entry.path, name);
      yield* walk(await entry.child(name));
    }
  } catch (error) {
    throw blamingOutput(error, current);
  } finally {
    await entry.close();
  }
}

async function openOutput({ directory, subdirectory = '', isChosenByJob, user }: OutputPlace, path: string) {
  const real = await realpath(directory);
  // A job could otherwise name a directory that its user can't reach, such as one in the agent's data directory.
  const [start, way] = isChosenByJob && user !== undefined ? ['/', real] : [real, subdirectory];
  const names = `${way}/${path}`.split('/').filter((name) => name !== '');
  if (names.includes('..')) throw outputUnusable(path, 'leads out of the working directory');
  let entry = await OpenEntry.open(start, path, user);
  for (const name of names) {
    const parent = entry;
    entry = await parent.child(name, path).finally(() => parent.close());
  }
  return entry;
}

/** Turns an error of the file system into one that names the output, unless the host has run out of something. */
function blamingOutput(error: unknown, path: string): unknown {
  if (error instanceof ValueError || isShortage(error) || errnoOf(error) === '') return error;
  if (['ENOENT', 'ELOOP'].includes(errnoOf(error))) return outputChanged(path);
  return outputUnusable(path, `can't be read by the agent (${errnoOf(error)})`);
}
