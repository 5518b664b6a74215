import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { findS3Server, S3Server } from '@synod/conformance';
import { systemTimers } from '@synod/observability';
import { openValueStore, parseLocation } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { objectFolders } from './store-layout.js';
import { backUp, eventually, refusedWith, Site } from './values.spec-support.js';

// This test runs from the source, so the program that reads backups back has to come from the build.
jest.mock('../backup/verify/verifier-program.js', () => ({
  VERIFIER_PROGRAM: `${__dirname}/../../../../../dist/apps/coordinator/backup-verifier.cjs`,
}));

const USERS_FILE = 'reports/1';

let site: Site;
let store: ValueStore;
let server: S3Server | undefined;

beforeEach(() => {
  site = new Site();
});
afterEach(async () => {
  await site.stop();
  store.close();
  await server?.dispose();
});

async function startS3(): Promise<string> {
  server = await S3Server.start();
  Object.assign(process.env, server.env);
  return `s3://${server.bucket}/adoption`;
}

async function storedKeys(): Promise<string[]> {
  const keys = [];
  for (const folder of await objectFolders(store)) {
    for await (const { key } of store.list(folder)) keys.push(key);
  }
  return keys.sort();
}

const found = findS3Server();
if ('missing' in found) test.skip(`adoption in S3: skipped, because ${found.missing}`, () => undefined);

test.each('missing' in found ? ['a directory'] : ['a directory', 'S3'])(
  'a store in %s is adopted only from a stopped cluster, is swept after the retention, and has its losses reported',
  async (kind) => {
    const location = parseLocation(kind === 'S3' ? await startS3() : site.path('values'));
    if (location === undefined) throw new Error('the location is invalid');
    store = await openValueStore(location, { timers: systemTimers });
    const args = ['--value-store', location.name];
    const original = await site.start('original', ...args);
    const inherited = randomBytes(100);
    const jobId = await original.submitWith(inherited);
    await backUp(original, site.path('backup'));
    await original.submitWith(randomBytes(100));
    await store.write(USERS_FILE, Readable.from([]), 0);
    const [inheritedKey = '', newerKey = ''] = await storedKeys();

    const restored = await site.start('restored', ...args, '--keep-values-for', '1s', '--restore', site.path('backup'));
    const adopt = () => restored.send('POST', '/v1/values:adoptStore');
    const warnings = async () => (await restored.status()).valueStore?.warnings;
    expect(await adopt()).toMatchObject(refusedWith(409, 'VALUE_STORE_IN_USE'));

    await original.app.stop();
    // The store may still complete the original's last renewal.
    await eventually(async () => expect(await adopt()).toMatchObject({ json: { objects: '2', keepForMs: '1000' } }));
    expect(await warnings()).toEqual([]);
    expect((await restored.fetch('/v1/audit')).bytes.toString()).toContain('adopted');

    // Nothing downloads the value before the status names it.
    const encrypted = await buffer(store.read(inheritedKey));
    await store.delete({ key: inheritedKey });
    await eventually(async () => expect(await warnings()).toEqual([expect.stringContaining(inheritedKey)]));
    await store.write(inheritedKey, Readable.from([encrypted]), encrypted.length);
    expect(await restored.download(jobId, inherited)).toMatchObject({ status: 200 });
    expect(await warnings()).toEqual([]);

    // The time stands still until the release, so the retention can't have passed.
    expect(await storedKeys()).toEqual([inheritedKey, newerKey]);
    await eventually(async () =>
      expect(await restored.send('POST', '/v1/cluster:release')).toMatchObject({ status: 200 }),
    );
    await eventually(async () => expect(await storedKeys()).toEqual([inheritedKey]));
    expect(await store.has(USERS_FILE)).toBe(true);
  },
);
