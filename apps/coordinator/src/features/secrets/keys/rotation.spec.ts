import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { aComponent, TestState } from '../../../testing/basics.spec-support.js';
import { Keyring } from '../keyring.js';
import { checkKeys } from './key-check.js';
import { formatKeys, newKey, readKeyFile } from './key-file.js';
import type { SecretsKey } from './key-file.js';
import { MemberKeys } from './member-keys.js';
import { rekeySecrets } from './rekey.js';
import { restoreKeys } from './restore-keys.js';

const OLD = newKey();
const NEW = newKey();

/** The coordinator c1 with two secrets under the old key. The member c2 has the same file unless a test changes that. */
class Scene {
  readonly state = new TestState();
  readonly component = aComponent();
  file: readonly SecretsKey[] = [OLD];
  otherFile: () => readonly SecretsKey[] = () => this.file;
  readonly keyring = new Keyring(() => this.file);
  readonly memberKeys = new MemberKeys({
    coordinatorId: 'c1',
    otherIds: () => ['c2'],
    fingerprintsAt: async () => this.otherFile().map(({ fingerprint }) => fingerprint),
  });

  constructor() {
    this.state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    this.set('a', 'first');
    this.set('b', 'second');
  }

  set(name: string, value: string, keyring = this.keyring): void {
    this.state.apply({ type: 'setSecret', name, encrypted: keyring.encrypt(name, value), queues: ['etl'] });
  }

  /** `interfere` runs once, after `rekey` has read the secrets and before its first command applies. */
  rekey(interfere?: () => void) {
    let pending = interfere;
    const propose = async (command: Command): Promise<CommandReply> => {
      pending?.();
      pending = undefined;
      return this.state.apply(command).replies[0] as CommandReply;
    };
    const { keyring, memberKeys } = this;
    return rekeySecrets({ secrets: this.state.machine.secrets, keyring, memberKeys, propose });
  }

  valuesUnder(key: SecretsKey): string[] {
    const keyring = new Keyring(() => [key]);
    return this.state.machine.secrets.all().map(({ name, encrypted }) => keyring.decrypt(name, encrypted));
  }

  problem(): string | undefined {
    checkKeys(this.keyring, this.state.machine.secrets.all(), this.component);
    return this.component.degradation?.reason;
  }
}

let scene: Scene;
beforeEach(() => (scene = new Scene()));

describe('rekey', () => {
  beforeEach(() => (scene.file = [NEW, OLD]));

  it('encrypts every secret with the first key, and has nothing to do when repeated', async () => {
    expect(await scene.rekey()).toEqual({ keyFingerprint: NEW.fingerprint, rekeyed: 2, warnings: [] });
    expect(scene.valuesUnder(NEW)).toEqual(['first', 'second']);
    expect(await scene.rekey()).toMatchObject({ rekeyed: 0 });
  });

  it('keeps a value that is set meanwhile, even under the old key, and does not bring a deleted secret back', async () => {
    await scene.rekey(() => {
      scene.set('a', 'changed', new Keyring(() => [OLD]));
      scene.state.apply({ type: 'deleteSecret', name: 'b' });
    });
    expect(scene.valuesUnder(NEW)).toEqual(['changed']);
  });

  it('handles the other secrets, and then fails, if the key of one is lost', async () => {
    scene.set('a', 'lost', new Keyring(() => [newKey()]));
    await expect(scene.rekey()).rejects.toMatchObject({ reason: 'SECRETS_KEY_MISSING' });
    expect(scene.state.machine.secrets.get('b')?.encrypted.keyFingerprint).toBe(NEW.fingerprint);
  });

  it.each([
    ['lacks the new key', [OLD]],
    ['still encrypts with the old key', [OLD, NEW]],
  ])('changes nothing while another member %s', async (_, keys) => {
    scene.otherFile = () => keys;
    await expect(scene.rekey()).rejects.toMatchObject({ reason: 'SECRETS_KEYS_DIFFER' });
    expect(scene.valuesUnder(OLD)).toEqual(['first', 'second']);
  });

  it('goes on with a warning if a member does not answer', async () => {
    scene.otherFile = () => {
      throw new Error('unreachable');
    };
    expect(await scene.rekey()).toMatchObject({ rekeyed: 2, warnings: [expect.stringContaining('c2')] });
  });
});

describe('the check of a coordinator’s keys', () => {
  it('reports a key that was dropped too early, keeps it for rekey, and forgets it afterwards', async () => {
    expect(scene.problem()).toBeUndefined();
    scene.file = [NEW];
    expect(scene.problem()).toContain('was removed');
    await scene.rekey();
    expect(scene.problem()).toBeUndefined();
    expect(scene.valuesUnder(NEW)).toEqual(['first', 'second']);
    expect(scene.keyring.find(OLD.fingerprint)).toBeUndefined();
  });

  it('reports a key that the coordinator never had, until it arrives', () => {
    scene.set('c', 'third', new Keyring(() => [NEW]));
    expect(scene.problem()).toContain(`${NEW.fingerprint}, which the secret c needs, is missing`);
    scene.file = [OLD, NEW];
    expect(scene.problem()).toBeUndefined();
  });
});

describe('restoring the keys of a backup', () => {
  let folder: string;
  let path: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'synod-keys-'));
    path = join(folder, 'secrets.key');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('creates a missing key file', async () => {
    await restoreKeys(scene.state.machine, [OLD], path);
    expect(readKeyFile(path)).toEqual([OLD]);
  });

  it('leaves an existing file alone, and encrypts the secrets for it', async () => {
    writeFileSync(path, formatKeys([NEW]), { mode: 0o400 });
    await restoreKeys(scene.state.machine, [OLD], path);
    expect(readFileSync(path, 'utf8')).toBe(formatKeys([NEW]));
    expect(scene.valuesUnder(NEW)).toEqual(['first', 'second']);
  });

  it('needs a place for the keys only if there are secrets', async () => {
    await expect(restoreKeys(scene.state.machine, [OLD], undefined)).rejects.toMatchObject({
      facts: { option: 'secrets-key-file' },
    });
    await restoreKeys(new TestState().machine, [], undefined);
    await restoreKeys(new TestState().machine, [], path);
    expect(existsSync(path)).toBe(true);
  });
});
