import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createBallastIfRoom, releaseBallastIfFull } from './ballast.js';
import { diskHealth, levelOf, watermarksOf } from './disk-health.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

const MEBIBYTE = 2 ** 20;

afterAll(removeDirectories);

test('the marks are those of a large disk, and a part of a small one', () => {
  expect(watermarksOf(100 * 1024 * MEBIBYTE)).toEqual({ lowBytes: 512 * MEBIBYTE, fullBytes: 64 * MEBIBYTE });
  const { lowBytes, fullBytes } = watermarksOf(64 * MEBIBYTE);
  expect([lowBytes / MEBIBYTE, fullBytes / MEBIBYTE]).toEqual([6.4, 1.92]);
  expect(watermarksOf(64 * MEBIBYTE, { lowBytes: 1_000 })).toEqual({ lowBytes: 1_000, fullBytes: 1_000 });
  expect(watermarksOf(64 * MEBIBYTE, { lowBytes: 1_000, fullBytes: 100 })).toEqual({ lowBytes: 1_000, fullBytes: 100 });
});

test('a disk is ok down to the first mark, low down to the second, and full below', () => {
  const marks = { lowBytes: 1_000, fullBytes: 100 };
  expect([1_000, 999, 100, 99, 0].map((free) => levelOf(free, marks))).toEqual(['ok', 'low', 'low', 'full', 'full']);
});

test('the health of a real disk: its level is that of its free bytes', async () => {
  const directory = newDirectory();
  const { freeBytes, totalBytes, level, happy } = await diskHealth(directory);
  expect(freeBytes).toBeGreaterThan(0);
  expect(totalBytes).toBeGreaterThanOrEqual(freeBytes);
  expect(level).toBe(levelOf(freeBytes, watermarksOf(totalBytes)));
  expect(happy).toBe(level === 'ok');
  expect(await diskHealth(directory, { lowBytes: 2 ** 60 })).toMatchObject({ level: 'low', happy: false });
  expect(await diskHealth(directory, { lowBytes: 2 ** 60, fullBytes: 2 ** 60 })).toMatchObject({ level: 'full' });
});

test('the ballast takes real room, is created once, and again when it is short, sparse or half done', async () => {
  const directory = newDirectory();
  const file = join(directory, 'ballast');
  const options = { ballastBytes: 3 * MEBIBYTE + 5 };
  expect(await releaseBallastIfFull(directory, options)).toBe('absent');
  const isWhole = (): boolean =>
    statSync(file).size === options.ballastBytes && statSync(file).blocks * 512 >= options.ballastBytes;
  for (const spoil of [
    () => undefined,
    () => truncateSync(file, 100),
    () => rmSync(file),
    () => (truncateSync(file, 0), truncateSync(file, options.ballastBytes)),
    () => writeFileSync(`${file}.new`, 'half'),
  ]) {
    spoil();
    expect([await createBallastIfRoom(directory, options), isWhole()]).toEqual(['held', true]);
    const { ino } = statSync(file);
    expect(await createBallastIfRoom(directory, options)).toBe('held');
    expect(statSync(file).ino).toBe(ino);
    expect(await releaseBallastIfFull(directory, options)).toBe('held');
  }
  expect(readdirSync(directory)).toEqual(['ballast']);
});

const canReserve = spawnSync('fallocate', ['-l', '4096', join(newDirectory(), 'probe')]).status === 0;
if (!canReserve) process.stderr.write('skipped: fallocate does not work here, so no room is reserved\n');

(canReserve ? test : test.skip)('nothing is written to a ballast that can be reserved', async () => {
  const directory = newDirectory();
  expect(await createBallastIfRoom(directory, { ballastBytes: MEBIBYTE })).toBe('held');
  expect(readFileSync(join(directory, 'ballast')).equals(Buffer.alloc(MEBIBYTE))).toBe(true);
});

test.each([
  ['is missing', undefined],
  ['fails', 'exit 1'],
  ['says yes and reserves nothing', 'truncate -s "$2" "$3"'],
])('the ballast takes real room where fallocate %s', async (_how, script) => {
  const directory = newDirectory();
  const programs = newDirectory();
  const path = process.env['PATH'] ?? '';
  if (script !== undefined)
    writeFileSync(join(programs, 'fallocate'), `#!/bin/sh\nPATH='${path}'\n${script}\n`, { mode: 0o755 });
  process.env['PATH'] = programs;
  try {
    expect(await createBallastIfRoom(directory, { ballastBytes: MEBIBYTE })).toBe('held');
  } finally {
    process.env['PATH'] = path;
  }
  const bytes = readFileSync(join(directory, 'ballast'));
  expect([bytes.length, new Set(bytes).size]).toEqual([MEBIBYTE, 256]);
});

test('no ballast where the disk would be low with it', async () => {
  const directory = newDirectory();
  const { freeBytes } = await diskHealth(directory);
  const options = { ballastBytes: 2 ** 40, lowBytes: freeBytes / 2 };
  expect(await createBallastIfRoom(directory, options)).toBe('absent');
  expect(readdirSync(directory)).toEqual([]);
});
