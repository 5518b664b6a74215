import { randomBytes } from 'node:crypto';
import { cpSync } from 'node:fs';
import { dirname } from 'node:path';
import { objectsIn, refusedWith, Site } from './values.spec-support.js';

const site = new Site();

afterAll(() => site.stop());

test("a coordinator on a copied data directory moves to a new folder, and leaves the original's values intact", async () => {
  const args = ['--value-store', site.path('values')];
  const shared = randomBytes(100);
  const beforeCopy = await site.start('original', ...args);
  const sharedId = await beforeCopy.submitWith(shared);
  await beforeCopy.app.stop();
  cpSync(site.path('original'), site.path('copy'), { recursive: true });

  const original = await site.start('original', ...args);
  const newer = randomBytes(100);
  const newerId = await original.submitWith(newer);
  const copy = await site.start('copy', ...args);
  expect(await copy.upload(randomBytes(100))).toMatchObject(refusedWith(503, 'VALUE_STORE_UNAVAILABLE'));
  await copy.submitWith(randomBytes(100));

  expect(new Set(objectsIn(site.path('values')).map(dirname)).size).toBe(2);
  expect((await original.download(newerId, newer)).bytes).toEqual(newer);
  expect((await copy.download(sharedId, shared)).bytes).toEqual(shared);
});
