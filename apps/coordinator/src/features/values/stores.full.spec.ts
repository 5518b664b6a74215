import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { backUp, eventually, objectsIn, refOf, refusedWith, Site } from './values.spec-support.js';
import type { TestCoordinator } from './values.spec-support.js';

// This test runs from the source, so the program that reads backups back has to come from the build.
jest.mock('../backup/verify/verifier-program.js', () => ({
  VERIFIER_PROGRAM: `${__dirname}/../../../../../dist/apps/coordinator/backup-verifier.cjs`,
}));

const UNAVAILABLE = refusedWith(503, 'VALUE_STORE_UNAVAILABLE');

let site: Site;
beforeEach(() => {
  site = new Site();
});
afterEach(() => site.stop());

const storeAt = (name: string) => ['--value-store', site.path(name)];
const warningsOf = async (coordinator: TestCoordinator) => (await coordinator.status()).valueStore?.warnings;
const adopt = (coordinator: TestCoordinator) => coordinator.send('POST', '/v1/values:adoptStore');

test('a cluster without a store refuses a value, and names the option', async () => {
  const coordinator = await site.start('c1');
  const answer = await coordinator.upload(randomBytes(100));
  expect(answer).toMatchObject(refusedWith(409, 'NO_VALUE_STORE'));
  expect(answer.json['detail']).toContain('--value-store');
  expect((await coordinator.status()).valueStore).toBeUndefined();
});

test('a coordinator refuses to start with a URL that is no value store', async () => {
  await expect(site.start('c1', '--value-store', 'gs://jobs')).rejects.toMatchObject({ code: 'invalidValue' });
});

test.each([
  ['another directory', () => storeAt('other'), "is not the cluster's store"],
  ['no --value-store', () => [], '--value-store is not set'],
])('a coordinator with %s says so and transfers no values, while the others do', async (_what, args, cause) => {
  const [first, second, odd] = await site.startGroup(storeAt('shared'), storeAt('shared'), args());
  // A leader without the option doesn't set up a store.
  await eventually(async () => {
    expect(await first.send('POST', '/v1/cluster:transferLeadership', { targetId: 'c1' })).toMatchObject({
      status: 200,
    });
  });
  const bytes = randomBytes(100);
  const jobId = await first.submitWith(bytes);
  expect(refOf((await second.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
  for (const answer of [await odd.upload(bytes), await odd.download(jobId, bytes)]) {
    expect(answer).toMatchObject(UNAVAILABLE);
    expect(answer.json['detail']).toContain(cause);
  }
  const { verdict, valueStore } = await first.status();
  expect(valueStore).toMatchObject({ available: true, warnings: [expect.stringContaining(cause)] });
  expect(verdict).toContain("c3 can't use the value store");
  expect(objectsIn(site.path('other'))).toEqual([]);
});

test('a coordinator that is restarted on a copy of the store says so, and transfers no values', async () => {
  const [first, , third] = await site.startGroup(storeAt('shared'), storeAt('shared'), storeAt('shared'));
  await first.submitWith(randomBytes(100));
  await third.app.stop();
  cpSync(site.path('shared'), site.path('copy'), { recursive: true, filter: (path) => !/probe|alive/.test(path) });
  const bytes = randomBytes(100);
  const jobId = await first.submitWith(bytes);

  const moved = await site.start('c3', '--id', 'c3', '--listen', third.address, ...storeAt('copy'));
  await eventually(async () => expect(await warningsOf(first)).toEqual([expect.stringContaining('is a copy')]));
  expect(await moved.upload(bytes)).toMatchObject(UNAVAILABLE);
  expect(await moved.download(jobId, bytes)).toMatchObject(UNAVAILABLE);
  expect(refOf((await first.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
});

test('coordinators that each have their own directory say so, and accept no values', async () => {
  const [first] = await site.startGroup(storeAt('a'), storeAt('b'), storeAt('c'));
  await eventually(async () => expect(await warningsOf(first)).toHaveLength(3));
  expect((await first.status()).verdict).toContain('no majority of the coordinators sees the same store');
  expect(await first.upload(randomBytes(100))).toMatchObject(UNAVAILABLE);
});

test('a new leader removes what a crash has left in the store, and nothing else', async () => {
  const before = await site.start('c1', ...storeAt('values'));
  const bytes = randomBytes(100);
  const jobId = await before.submitWith(bytes);
  // The second object of the same content is dropped.
  await before.upload(bytes);
  await eventually(() => expect(objectsIn(site.path('values'))).toHaveLength(1));
  await before.app.stop();
  const [kept = ''] = objectsIn(site.path('values'));
  const dropped = join(dirname(kept), '2');
  const foreign = join(dirname(kept), 'notes.txt');
  for (const path of [dropped, foreign]) writeFileSync(path, 'left');

  const after = await site.start('c1', ...storeAt('values'));
  await eventually(() => expect(objectsIn(site.path('values'))).toEqual([kept, foreign]));
  expect(refOf((await after.download(jobId, bytes)).bytes)).toEqual(refOf(bytes));
});

test('a restored cluster reads the original’s objects, and removes none of them', async () => {
  const store = site.path('values');
  const original = await site.start('original', '--value-store', store);
  const inherited = randomBytes(100);
  const jobId = await original.submitWith(inherited);
  await backUp(original, site.path('backup'));
  await original.submitWith(randomBytes(100));
  const before = objectsIn(store);

  const restored = await site.start('restored', '--value-store', store, '--restore', site.path('backup'));
  expect(refOf((await restored.download(jobId, inherited)).bytes)).toEqual(refOf(inherited));
  expect(await warningsOf(restored)).toEqual([expect.stringContaining('synod cluster adopt-value-store')]);
  // The removal of a duplicate shows that the restored cluster is deleting.
  const own = randomBytes(100);
  for (let count = 0; count < 2; count += 1) await restored.upload(own);
  await eventually(() => expect(objectsIn(store)).toHaveLength(before.length + 1));
  expect(objectsIn(store)).toEqual(expect.arrayContaining(before));
});

test('a cluster whose store was lost doesn’t create it again, until it is told to adopt a new one', async () => {
  const store = site.path('values');
  const coordinator = await site.start('c1', '--value-store', store);
  const lost = randomBytes(100);
  const jobId = await coordinator.submitWith(lost);
  rmSync(store, { recursive: true });
  await eventually(async () => expect((await coordinator.status()).valueStore?.available).toBe(false));
  expect(await coordinator.download(jobId, lost)).toMatchObject(UNAVAILABLE);
  expect(existsSync(store)).toBe(false);

  expect(await adopt(coordinator)).toMatchObject({ status: 200 });
  expect(await coordinator.download(jobId, lost)).toMatchObject(refusedWith(500, 'VALUE_MISSING'));
  await coordinator.submitWith(randomBytes(100));
});

test('a cluster without values gives its store up when no coordinator has the option any more', async () => {
  const before = await site.start('c1', ...storeAt('values'));
  await eventually(async () => expect((await before.status()).valueStore?.available).toBe(true));
  await before.app.stop();
  const after = await site.start('c1');
  await eventually(async () =>
    expect(await after.upload(randomBytes(1))).toMatchObject(refusedWith(409, 'NO_VALUE_STORE')),
  );
});
