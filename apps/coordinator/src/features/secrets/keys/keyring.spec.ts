import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Keyring } from '../keyring.js';
import { formatKeys, newKey, readKeyFile } from './key-file.js';
import { secretsKeySource } from './key-options.js';

const KEY = newKey();
const OTHER = newKey();
const BASE64 = KEY.bytes.toString('base64');

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'synod-keys-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function save(content: string | Buffer, name = 'secrets.key'): string {
  writeFileSync(join(folder, name), content, { mode: 0o600 });
  return join(folder, name);
}

function sourceOf(secretsKeyFile: string, more: { clusterKeyFile?: string; restore?: string } = {}) {
  const options = { secretsKeyFile, data: join(folder, 'data'), clusterKeyFile: undefined, restore: undefined };
  return secretsKeySource({ ...options, ...more });
}

describe('the key file', () => {
  it.each([
    ['without a final newline', BASE64],
    ['with Windows line ends and a byte-order mark', `\uFEFF${BASE64}\r\n`],
    ['in UTF-16, as PowerShell writes it', Buffer.from(`\uFEFF${BASE64}\r\n`, 'utf16le')],
    ['with comments, indentation and blank lines', `# since March\n\n  ${BASE64}  # new\n\n`],
    ['in hex', `${KEY.bytes.toString('hex').toUpperCase()}\n`],
    ['in base64 for URLs', KEY.bytes.toString('base64url')],
    ['with the key twice', `${BASE64}\n${BASE64}\n`],
  ])('is read when saved %s', (_, content) => {
    expect(readKeyFile(save(content))).toEqual([KEY]);
  });

  it.each([
    ['is empty', '\n', 'holds no key'],
    ['holds a password', 'hunter2\n', 'line 1 is not 32 bytes'],
    ['holds a key that was cut short', `${BASE64}\n${BASE64.slice(0, 40)}\n`, 'line 2 is not 32 bytes'],
    ['holds two keys in one line', BASE64 + BASE64, 'line 1 is not 32 bytes'],
    ['holds raw bytes', Buffer.alloc(32, 0xc3), 'not text'],
  ])('is refused, without being quoted, if it %s', (_, content, why) => {
    const path = save(content);
    expect(() => sourceOf(path)).toThrow(why);
    expect(() => sourceOf(path)).not.toThrow(BASE64.slice(0, 20));
    expect(() => sourceOf(path)).not.toThrow('hunter2');
  });

  it('is refused if other users can read it', () => {
    const path = save(BASE64);
    chmodSync(path, 0o644);
    expect(() => sourceOf(path)).toThrow('chmod 600');
  });

  it('is refused inside the data directory, also behind a link, but not in a folder with a similar name', () => {
    mkdirSync(join(folder, 'data'));
    const inside = save(BASE64, 'data/secrets.key');
    symlinkSync(inside, join(folder, 'link'));
    expect(() => sourceOf(inside)).toThrow('inside --data');
    expect(() => sourceOf(join(folder, 'link'))).toThrow('inside --data');
    expect(() => sourceOf(join(folder, 'data/new/key'), { restore: 'backup' })).toThrow('inside --data');
    expect(sourceOf(save(BASE64, 'data.key'))?.()).toEqual([KEY]);
  });

  it('is refused if it holds the cluster key', () => {
    const clusterKeyFile = save(`${BASE64}\n`, 'cluster.key');
    expect(() => sourceOf(save(formatKeys([OTHER, KEY])), { clusterKeyFile })).toThrow('agents have too');
  });

  it('may be missing only for a restore', () => {
    expect(() => sourceOf(join(folder, 'missing'))).toThrow('does not exist');
    expect(sourceOf(join(folder, 'missing'), { restore: 'backup' })).toBeDefined();
  });
});

describe('the keyring', () => {
  const reason = (text: string) => expect.objectContaining({ reason: text }) as Error;

  it('encrypts with the first key of the changed file, and decrypts with all of them', () => {
    const keyring = new Keyring(sourceOf(save(formatKeys([KEY]))));
    const before = keyring.encrypt('db', 'pässword\n');
    save(formatKeys([OTHER, KEY]));
    expect(keyring.encrypt('db', 'x').keyFingerprint).toBe(OTHER.fingerprint);
    expect(new Keyring(() => [OTHER, KEY]).decrypt('db', before)).toBe('pässword\n');
  });

  it('gives equal values different ciphertexts', () => {
    const keyring = new Keyring(() => [KEY]);
    expect(keyring.encrypt('db', 'x').ciphertext).not.toBe(keyring.encrypt('db', 'x').ciphertext);
  });

  it('refuses a ciphertext under another name, and one that was cut short', () => {
    const keyring = new Keyring(() => [KEY]);
    const encrypted = keyring.encrypt('db', 'password');
    expect(() => keyring.decrypt('other', encrypted)).toThrow(reason('SECRET_DAMAGED'));
    for (const ciphertext of ['', encrypted.ciphertext.slice(0, -4)])
      expect(() => keyring.decrypt('db', { ...encrypted, ciphertext })).toThrow(reason('SECRET_DAMAGED'));
  });

  it('still decrypts while its file is broken, but encrypts nothing that a restart could not read', () => {
    const keyring = new Keyring(sourceOf(save(BASE64)));
    const encrypted = keyring.encrypt('db', 'password');
    save('half a li');
    expect(() => keyring.encrypt('db', 'new')).toThrow(reason('SECRETS_KEY_NEEDED'));
    expect(keyring.decrypt('db', encrypted)).toBe('password');
  });

  it('says what is missing if there is no key file', () => {
    const encrypted = new Keyring(() => [KEY]).encrypt('db', 'password');
    expect(() => new Keyring().encrypt('db', 'password')).toThrow(reason('SECRETS_KEY_NEEDED'));
    expect(() => new Keyring().decrypt('db', encrypted)).toThrow(reason('SECRETS_KEY_MISSING'));
  });
});
