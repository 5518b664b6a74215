import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { checkRequireTokens, checkRestoredAccess, foundedWithTokens } from './access-options.js';

const directory = mkdtempSync(join(tmpdir(), 'synod-access-'));
const clusterKeyFile = join(directory, 'cluster.key');
writeFileSync(clusterKeyFile, 'k'.repeat(32), { mode: 0o600 });

afterAll(() => rmSync(directory, { recursive: true }));

const WITHOUT_KEY = { insecure: true };
const WITH_KEY = { insecure: true, clusterKeyFile };
const LOCAL = { featureLevel: MAX_FEATURE_LEVEL, listen: '127.0.0.1:7401' };
const PUBLIC = { featureLevel: MAX_FEATURE_LEVEL, listen: '10.0.0.1:7401' };

it.each([
  ['on loopback', { ...LOCAL, security: WITHOUT_KEY }],
  ['on loopback with a cluster key', { ...LOCAL, security: WITH_KEY }],
  ['on a network without a cluster key', { ...PUBLIC, security: WITHOUT_KEY }],
])('a coordinator %s founds an open cluster only with --access open, and else names both ways on', (_, options) => {
  expect(() => foundedWithTokens(options, 1)).toThrow(/--access tokens.*--access open/);
  expect(foundedWithTokens({ ...options, access: 'open' }, 1)).toBe(false);
  expect(foundedWithTokens({ ...options, access: 'tokens' }, 1)).toBe(true);
});

it('a coordinator with a cluster key requires tokens by default on a network, and with --require-tokens anywhere', () => {
  expect(foundedWithTokens({ ...PUBLIC, security: WITH_KEY }, 3)).toBe(true);
  expect(foundedWithTokens({ ...LOCAL, security: WITH_KEY, requireTokens: true }, 3)).toBe(true);
});

it('--require-tokens is refused beside --access open, and if the coordinators would then refuse each other', () => {
  expect(() => checkRequireTokens({ requireTokens: true, access: 'open' }, WITH_KEY)).toThrow('contradicts');
  expect(() => checkRequireTokens({ requireTokens: true }, WITHOUT_KEY)).toThrow('--cluster-key-file');
  expect(() => checkRequireTokens({ requireTokens: true }, WITH_KEY)).not.toThrow();
});

it.each([
  [{}, undefined, /--access tokens.*--access open/],
  [{}, 'open', /--require-tokens.*--access open/],
  [{ access: 'tokens' }, 'open', /--require-tokens.*--access open/],
] as const)(
  'a restore with %j of a backup in the mode %s is refused, because it would be open',
  (flags, mode, advice) => {
    expect(() => checkRestoredAccess(flags, mode)).toThrow(advice);
  },
);

it.each([
  [{}, 'tokens'],
  [{ access: 'tokens' }, undefined],
  [{ access: 'open' }, undefined],
  [{ access: 'open' }, 'open'],
  [{ requireTokens: true }, 'open'],
] as const)('a restore with %j of a backup in the mode %s is allowed', (flags, mode) => {
  expect(() => checkRestoredAccess(flags, mode)).not.toThrow();
});
