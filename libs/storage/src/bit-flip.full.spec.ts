import { statSync } from 'node:fs';
import { join } from 'node:path';
import { writeSubject } from './bit-flip.spec-support.js';
import { chooseBits, countsOf, FLIPS, outcomesOf } from './bit-flip-runner.spec-support.js';
import { buildChild } from './child-process.spec-support.js';
import { writeCheckpointSubject } from './checkpoint-flip.spec-support.js';
import { checkpointBatchOf } from './checkpoint-model.spec-support.js';
import { openCheckpoint } from './checkpoint.spec-support.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

afterAll(removeDirectories);

test(
  'one flipped bit anywhere in the file: each slot reads right or is unknown, or the log is refused',
  async () => {
    const directory = newDirectory();
    const program = buildChild(directory);
    const subject = join(directory, 'subject');
    await writeSubject(subject);
    const bits = chooseBits(statSync(join(subject, 'log', 'data.mdb')).size, FLIPS);
    const outcomes = await outcomesOf(program, 'flip', subject, bits);
    expect([...outcomes].filter(([, outcome]) => outcome.startsWith('wrong'))).toEqual([]);
    const counts = countsOf(outcomes);
    expect(counts.get('right')).toBeGreaterThan(0);
    expect(counts.get('unknown')).toBeGreaterThan(0);
    expect(counts.get('refused storeDamaged')).toBeGreaterThan(0);
  },
  600_000 + FLIPS * 1_000,
);

test(
  'one flipped bit anywhere in the checkpoint: it reads right, is an earlier one, is found damaged, or is none',
  async () => {
    const directory = newDirectory();
    const program = buildChild(directory);
    const subject = join(directory, 'subject');
    await writeCheckpointSubject(subject);
    const bits = chooseBits(statSync(join(subject, 'image', 'data.mdb')).size, FLIPS);
    const outcomes = await outcomesOf(program, 'flipImage', subject, bits);
    expect([...outcomes].filter(([, outcome]) => outcome.startsWith('wrong'))).toEqual([]);
    const counts = countsOf(outcomes);
    for (const outcome of ['right', 'older', 'damaged'])
      expect([outcome, counts.get(outcome)]).not.toContain(undefined);
  },
  600_000 + FLIPS * 1_000,
);

test('a checkpoint that crashes its reader does so only once: the next start sets it aside', async () => {
  const directory = newDirectory();
  const program = buildChild(directory);
  const subject = join(directory, 'subject');
  await writeCheckpointSubject(subject);
  let crashes = 0;
  // The positions of the bits to flip. They lie in LMDB's page headers and pointers, where damage can crash the reader.
  // Which of them really cause a crash depends on LMDB's page layout.
  for (const bit of [2_621_742, 2_654_969, 1_114_589, 2_654_757, 1_638_543, 2_883_848, 33_971, 321]) {
    const outcome = (await outcomesOf(program, 'flipImage', subject, [bit])).get(bit);
    if (outcome?.startsWith('refused crash') !== true) continue;
    const image = await openCheckpoint(`${subject}.flipped`);
    // The damaged checkpoint crashed the child process, but may still open in this process: a damaged pointer leads to
    // different memory in each process. In that case there is no crash to test, so skip this bit.
    if (image.state !== undefined) {
      await image.close();
      continue;
    }
    crashes += 1;
    expect(image.absence).toBe('damaged');
    await image.write(checkpointBatchOf(1, 1));
    await image.close();
    const again = await openCheckpoint(`${subject}.flipped`);
    expect(again.state?.slot).toBe(1);
    await again.close();
  }
  expect(crashes).toBeGreaterThan(0);
});
