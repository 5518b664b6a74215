import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generator } from './log/crash-model.spec-support.js';
import { openEnvironment } from './lmdb-environment.js';
import { isWellFormed } from './lmdb-structure-check.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

afterEach(removeDirectories);

/** Commits random writes of every kind, with long keys so that the tree grows deep. Calls `onCommit` after each. */
async function churn(path: string, commits: number, onCommit: () => void): Promise<void> {
  const random = generator(1);
  const environment = openEnvironment({ path, treeNames: ['records'], mapSizeBytes: 2 ** 26 });
  const { records } = environment.trees;
  const keyOf = (number: number): Buffer =>
    Buffer.from(
      String(number)
        .padStart(6, '0')
        .padEnd(number % 400, '.'),
    );
  let highest = 2_000;
  for (let commit = 1; commit <= commits; commit++) {
    await environment.commit((sink) => {
      if (commit % 25 === 0) sink.clear(records);
      for (let count = 0; count < 200; count++) {
        const value = Buffer.alloc(random(20) === 0 ? random(20_000) : random(300));
        if (commit % 5 === 3) sink.remove(records, keyOf(random(highest)));
        else if (commit % 5 === 4) sink.append(records, keyOf(++highest), value);
        else sink.put(records, keyOf(random(2_000)), value);
      }
    });
    onCommit();
  }
  await environment.close();
}

test('a file is well formed after every commit of inserts, appends, large values, removals and clears', async () => {
  const path = newDirectory();
  const verdicts: boolean[] = [];
  await churn(path, 60, () => verdicts.push(isWellFormed(join(path, 'data.mdb'), 'writing')));
  expect(verdicts).toEqual(Array.from({ length: 60 }, () => true));
});

test('a file whose list of free pages is damaged can be read, but not written', async () => {
  const path = newDirectory();
  await churn(path, 3, () => undefined);
  const file = join(path, 'data.mdb');
  const bytes = readFileSync(file);
  const pageBytes = bytes.readUInt32LE(48);
  const rootOfFreeTreeAt = 88;
  for (const metaPage of [0, 1]) bytes.writeBigUInt64LE(1_000_000n, metaPage * pageBytes + rootOfFreeTreeAt);
  writeFileSync(file, bytes);
  expect([isWellFormed(file, 'reading'), isWellFormed(file, 'writing')]).toEqual([true, false]);
});
