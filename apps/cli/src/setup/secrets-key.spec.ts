import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { provideKeySecret } from '../kubernetes/key-secret.js';
import type { SecretFiles } from '../kubernetes/secret-store.js';
import { newSecretsKey, provideKeyFile } from './secrets-key.js';

describe('the key file that synod setup provides', () => {
  let directory: string;
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'synod-key-'))));
  afterEach(() => rmSync(directory, { recursive: true }));

  it('is private, and a repeated setup does not replace it', async () => {
    const key = newSecretsKey();
    const path = (await provideKeyFile(directory, key)) ?? '';
    expect(await provideKeyFile(directory, newSecretsKey())).toBe(path);
    expect(await provideKeyFile(directory, undefined)).toBe(path);
    expect(readFileSync(path, 'utf8')).toBe(key);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('is not invented by a coordinator that joins a cluster without a key', async () => {
    expect(await provideKeyFile(directory, undefined)).toBeUndefined();
  });
});

describe('the Kubernetes Secret with the key for named secrets', () => {
  const secrets = new Map<string, SecretFiles>();
  const store = {
    read: (name: string) => Promise.resolve(secrets.get(name)),
    create: (name: string, files: SecretFiles) => Promise.resolve(void secrets.set(name, files)),
  };
  beforeEach(() => secrets.clear());

  it('is created once, and then kept', async () => {
    expect(await provideKeySecret(store, 'key')).toBe(true);
    const created = secrets.get('key');
    expect(Buffer.from(created?.['secrets.key'] ?? '', 'base64')).toHaveLength(32);
    expect(await provideKeySecret(store, 'key')).toBe(false);
    expect(secrets.get('key')).toBe(created);
  });

  it('is refused if it holds its key under another name', async () => {
    secrets.set('key', { key: newSecretsKey() });
    await expect(provideKeySecret(store, 'key')).rejects.toMatchObject({ code: 'fileMalformed' });
  });
});
