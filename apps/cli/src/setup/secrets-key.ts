import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../tls/tls-files.js';

/** The name of the key file for named secrets, wherever Synod creates one. */
export const SECRETS_KEY_FILE = 'secrets.key';

/** Returns the text of a key file with one new key. */
export function newSecretsKey(): string {
  return `${randomBytes(32).toString('base64')}\n`;
}

/**
 * Writes the key file into a coordinator's configuration directory, and returns its path. An existing file is kept,
 * because it may be the only copy of a key. Returns undefined if there are neither `keys` nor a file.
 */
export async function provideKeyFile(directory: string, keys: string | undefined): Promise<string | undefined> {
  const path = join(directory, SECRETS_KEY_FILE);
  if (existsSync(path)) return path;
  if (keys === undefined) return undefined;
  await writeFiles(directory, { [SECRETS_KEY_FILE]: keys });
  return path;
}
