import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { option } from '@synod/config';
import type { KeySource } from '../keyring.js';
import { parseKey, readKeyFile, unusableKeyFile } from './key-file.js';

export const SECRETS_KEY_OPTIONS = {
  secretsKeyFile: option.string({
    summary:
      'File with the keys for named secrets, one a line: the first encrypts, and all decrypt. The same on every coordinator, ' +
      'outside --data, and readable only by its owner and group. Changes apply without a restart',
    valueName: 'file',
    group: 'Security',
  }),
};

interface KeyOptions {
  readonly secretsKeyFile: string | undefined;
  readonly clusterKeyFile: string | undefined;
  readonly data: string;
  readonly restore: string | undefined;
}

/** Checks `--secrets-key-file`, and returns undefined if it isn't set. Throws UsageError. */
export function secretsKeySource(options: KeyOptions): KeySource | undefined {
  const { secretsKeyFile: path, clusterKeyFile, data, restore } = options;
  if (path === undefined) return undefined;
  if (realLocation(path).startsWith(join(realLocation(data), sep))) {
    throw unusableKeyFile(
      path,
      `it is inside --data ${data}, so every copy of that directory would reveal the secrets: move the file elsewhere`,
    );
  }
  const clusterKeys = clusterKeyFile === undefined ? [] : fingerprintsIn(clusterKeyFile);
  const source: KeySource = () => {
    const keys = readKeyFile(path);
    if (!keys.some(({ fingerprint }) => clusterKeys.includes(fingerprint))) return keys;
    throw unusableKeyFile(path, 'it holds the key of --cluster-key-file, which agents have too: create another key');
  };
  // A restore creates the file if it is missing.
  if (restore === undefined || existsSync(path)) source();
  return source;
}

/** Resolves the symbolic links in a path, whose last parts need not exist yet. */
function realLocation(path: string): string {
  const absolute = resolve(path);
  return existsSync(absolute) ? realpathSync(absolute) : join(realLocation(dirname(absolute)), basename(absolute));
}

function fingerprintsIn(clusterKeyFile: string): string[] {
  // A missing cluster key is reported where the connections are set up.
  const lines = existsSync(clusterKeyFile) ? readFileSync(clusterKeyFile, 'utf8').split('\n') : [];
  return lines.flatMap((line) => parseKey(line.trim())?.fingerprint ?? []);
}
