import { lstat, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { SynodClient } from '@synod/client';
import { CliError } from '../errors/failure.js';
import type { JobOutput } from './job-outputs.js';

/** Checks that an output can be saved in `directory` without passing a link, or replacing anything unless `force`. */
export async function checkTarget(directory: string, { path }: JobOutput, force: boolean): Promise<void> {
  const names = (await normalizedPath(path)).split('/');
  let target = directory;
  for (const [index, name] of names.entries()) {
    target = join(target, name);
    const existing = await lstat(target).catch(() => undefined);
    if (existing === undefined) return;
    if (index < names.length - 1 && !existing.isDirectory()) {
      const what = existing.isSymbolicLink() ? 'a symbolic link' : 'not a directory';
      throw new CliError('fileExists', `${target} is ${what}: move it away, or choose another directory with --to`);
    }
  }
  if (!force)
    throw new CliError(
      'fileExists',
      `${target} exists: replace it with --force, or choose another directory with --to`,
    );
}

/**
 * Streams an output into `directory`. It gets its name only once it is complete and has the right hash, and then takes
 * the place of whatever had that name. Call {@link checkTarget} first.
 */
export async function saveOutput(
  client: SynodClient,
  directory: string,
  output: JobOutput,
  signal: AbortSignal,
): Promise<void> {
  const { BundleError, writeOutput } = await import('@synod/bundles');
  const target = join(directory, await normalizedPath(output.path));
  let temporary: string | undefined;
  try {
    await mkdir(directory, { recursive: true });
    temporary = await mkdtemp(join(directory, '.synod-download-'));
    const content = client.downloadValue({ jobId: output.jobId }, output.value, { signal });
    await writeOutput(output, content, join(temporary, 'new'));
    await mkdir(dirname(target), { recursive: true });
    // A rename can't replace a directory, or put one in the place of a file.
    if ((await lstat(target).catch(() => undefined)) !== undefined) await rename(target, join(temporary, 'old'));
    await rename(join(temporary, 'new'), target);
  } catch (error) {
    if (error instanceof BundleError)
      throw new CliError('fileMalformed', `${output.path} can't be unpacked: ${error.message}`);
    const { syscall, message } = error as NodeJS.ErrnoException;
    throw syscall === undefined ? error : new CliError('fileUnreadable', `${target} can't be written: ${message}`);
  } finally {
    if (temporary !== undefined) await rm(temporary, { recursive: true, force: true });
  }
}

async function normalizedPath(path: string): Promise<string> {
  const { BundleError, normalizeRelativePath } = await import('@synod/bundles');
  try {
    const normalized = normalizeRelativePath(path);
    if (normalized !== '') return normalized;
  } catch (error) {
    if (!(error instanceof BundleError)) throw error;
  }
  throw new CliError('fileMalformed', `the output ${JSON.stringify(path)} has no path that is safe to write to`);
}
