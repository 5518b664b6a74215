import { statSync } from 'node:fs';
import { join } from 'node:path';
import { chooseBits, countsOf, FLIPS, outcomesOf } from './bit-flip-runner.spec-support.js';
import { buildChild } from './child-process.spec-support.js';
import { writeCheckpointSubject } from './checkpoint-flip.spec-support.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

afterAll(removeDirectories);

test(
  'one flipped bit anywhere in the checkpoint: it reads right, is an earlier one, is found damaged, or is none, and never crashes its reader',
  async () => {
    const directory = newDirectory();
    const program = buildChild(directory);
    const subject = join(directory, 'subject');
    await writeCheckpointSubject(subject);
    const bits = chooseBits(statSync(join(subject, 'image', 'data.mdb')).size, FLIPS);
    const outcomes = await outcomesOf(program, 'flipImage', subject, bits);
    expect([...outcomes].filter(([, outcome]) => /^(wrong|refused crash)/.test(outcome))).toEqual([]);
    const counts = countsOf(outcomes);
    for (const outcome of ['right', 'older', 'damaged'])
      expect([outcome, counts.get(outcome)]).not.toContain(undefined);
  },
  600_000 + FLIPS * 1_000,
);

test('a checkpoint with a damaged pointer or size is set aside before LMDB reads it', async () => {
  const directory = newDirectory();
  const subject = join(directory, 'subject');
  await writeCheckpointSubject(subject);
  // With any of these bits flipped, LMDB would read outside the file or write outside a buffer.
  const bits = [2_621_742, 2_654_969, 1_114_589, 2_654_757, 2_883_848, 33_971, 147, 429];
  const outcomes = await outcomesOf(buildChild(directory), 'flipImage', subject, bits);
  expect([...outcomes]).toEqual(bits.map((bit) => [bit, 'absent damaged']));
});
