import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { SecretsKey } from './key-file.js';

export interface EncryptedValue {
  readonly keyFingerprint: string;
  /** The nonce, the encrypted value and the authentication tag, in base64. */
  readonly ciphertext: string;
}

const ALGORITHM = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** The secret's name is authenticated too, so a ciphertext can't be passed off as the value of another secret. */
export function encryptValue(key: SecretsKey, name: string, value: string): EncryptedValue {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(ALGORITHM, key.bytes, nonce).setAAD(Buffer.from(name));
  const bytes = Buffer.concat([nonce, cipher.update(value, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  return { keyFingerprint: key.fingerprint, ciphertext: bytes.toString('base64') };
}

/** Returns undefined if the ciphertext was changed, or was made with another key or for another name. */
export function decryptValue(key: SecretsKey, name: string, ciphertext: string): string | undefined {
  const bytes = Buffer.from(ciphertext, 'base64');
  if (bytes.length < NONCE_BYTES + TAG_BYTES) return undefined;
  const decipher = createDecipheriv(ALGORITHM, key.bytes, bytes.subarray(0, NONCE_BYTES));
  decipher.setAAD(Buffer.from(name)).setAuthTag(bytes.subarray(-TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString();
  } catch {
    return undefined;
  }
}
