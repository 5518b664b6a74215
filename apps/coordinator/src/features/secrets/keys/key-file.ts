import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { decodeText, UsageError } from '@synod/config';
import { keyFileModeProblem } from '@synod/rpc';

/** An AES-256 key for named secrets. */
export interface SecretsKey {
  /** Identifies the key in the state and in messages, without revealing it. */
  readonly fingerprint: string;
  readonly bytes: Buffer;
}

const KEY_BYTES = 32;
const FINGERPRINT_CHARACTERS = 16;
const MAX_FILE_BYTES = 8_192;
const BASE64_KEY = /^[\w+/-]{43}=?$/;
const HEX_KEY = /^[\da-f]{64}$/i;
const HOW_TO_CREATE = 'create a key with `head -c 32 /dev/urandom | base64`';

export function newKey(): SecretsKey {
  return keyOf(randomBytes(KEY_BYTES));
}

/** Parses 32 bytes in base64 or hex. Returns undefined for any other text. */
export function parseKey(line: string): SecretsKey | undefined {
  if (HEX_KEY.test(line)) return keyOf(Buffer.from(line, 'hex'));
  return BASE64_KEY.test(line) ? keyOf(Buffer.from(line, 'base64')) : undefined;
}

/** Returns the text of a key file with these keys. */
export function formatKeys(keys: readonly SecretsKey[]): string {
  return keys.map(({ bytes }) => `${bytes.toString('base64')}\n`).join('');
}

/** Parses one key a line, and skips blank lines and comments. Throws an error that doesn't quote the text. */
export function parseKeys(text: string): SecretsKey[] {
  const keys = new Map<string, SecretsKey>();
  for (const [index, line] of text.split('\n').entries()) {
    const content = line.replace(/#.*/, '').trim();
    if (content === '') continue;
    const key = parseKey(content);
    if (key === undefined) throw new Error(`line ${index + 1} is not 32 bytes in base64 or hex: ${HOW_TO_CREATE}`);
    keys.set(key.fingerprint, key);
  }
  if (keys.size === 0) throw new Error(`it holds no key: ${HOW_TO_CREATE}`);
  return [...keys.values()];
}

/** Reads the keys of `--secrets-key-file`, in the order of their lines. Throws UsageError. */
export function readKeyFile(path: string): SecretsKey[] {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw new Error('it does not exist: copy it from another coordinator, if one has it');
    if (!stats.isFile()) throw new Error('it is not a regular file');
    if (stats.size > MAX_FILE_BYTES) throw new Error(`it has more than ${MAX_FILE_BYTES} bytes: remove unused keys`);
    const keys = parseKeys(textOf(readFileSync(path)));
    const modeProblem = keyFileModeProblem(stats.mode);
    if (modeProblem !== undefined) throw new Error(`it ${modeProblem}`);
    return keys;
  } catch (error) {
    throw unusableKeyFile(path, (error as Error).message);
  }
}

export function unusableKeyFile(path: string, why: string): UsageError {
  const message = `--secrets-key-file ${path} can't be used: ${why}`;
  return new UsageError({ code: 'invalidValue', option: 'secrets-key-file' }, message);
}

function textOf(bytes: Buffer): string {
  try {
    return decodeText(bytes, '');
  } catch {
    throw new Error(`it is not text: ${HOW_TO_CREATE}`);
  }
}

function keyOf(bytes: Buffer): SecretsKey {
  const digest = createHmac('sha256', bytes).update('synod secrets key fingerprint').digest('hex');
  return { fingerprint: digest.slice(0, FINGERPRINT_CHARACTERS), bytes };
}
