import { isUtf8 } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { encodingOf, savedSecret } from '@synod/base';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { errnoOf } from '../../shared/platform/platform.js';
import { GuardError, isShortage } from '../../shared/platform/errors.js';

/** The largest allowed secret file: half of Linux's size limit for an environment variable. */
const MAX_SECRET_BYTES = 64 * 1024;

export interface AttemptSecrets {
  /** The content of each secret file, keyed by the name of the environment variable or HTTP header that receives it. */
  readonly values: Readonly<Record<string, string>>;
  /**
   * The secrets to mask in the attempt's output: the contents of the secret files, and the values that the job marked
   * as secret.
   */
  readonly hidden: readonly Buffer[];
}

/**
 * Reads an attempt's secret files. They are read again for every attempt, so replacing a file changes the secret for
 * later attempts. Throws `secretUnusable` if a file can't be used.
 */
export async function readSecrets({ secretFiles = {}, hidden = [] }: StartOrder): Promise<AttemptSecrets> {
  const read: [string, string][] = [];
  for (const [name, path] of Object.entries(secretFiles)) read.push([name, await readSecret(path)]);
  return {
    values: Object.fromEntries(read),
    hidden: [...read.map(([, value]) => Buffer.from(value)), ...hidden.map((value) => Buffer.from(value, 'base64'))],
  };
}

async function readSecret(path: string): Promise<string> {
  const secret = basename(path);
  const unusable = (why: string) => new GuardError({ code: 'secretUnusable', secret }, `the secret '${secret}' ${why}`);
  const failed = (error: unknown): never => {
    if (isShortage(error)) throw error;
    const code = errnoOf(error);
    throw unusable(
      code === 'ENOENT' ? `is not on this host: put it into ${dirname(path)}` : `can't be read by the agent (${code})`,
    );
  };
  const found = await stat(path).catch(failed);
  if (!found.isFile()) throw unusable('is not a file');
  if (found.size > MAX_SECRET_BYTES) throw unusable(`is larger than ${MAX_SECRET_BYTES} bytes`);
  const bytes = await readFile(path).catch(failed);
  if (encodingOf(bytes) !== 'utf-8') throw unusable('is saved as UTF-16: save it as UTF-8');
  if (bytes.includes(0) || !isUtf8(bytes)) throw unusable('is not text: keep it in base64');
  const value = savedSecret(bytes.toString()).replace(/\r?\n$/, '');
  if (value === '') throw unusable('is empty');
  return value;
}
