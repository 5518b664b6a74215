import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { imageAfter, checkpointBatchOf } from './checkpoint-model.spec-support.js';
import { contentOf, openCheckpoint } from './checkpoint.spec-support.js';

const SEED = 7;
const BATCHES = 40;

/**
 * Writes the checkpoint that the bit-flip test corrupts. To cover every kind of LMDB page, the checkpoint is built in
 * several commits and has branch pages, overflow pages and free pages.
 */
export async function writeCheckpointSubject(directory: string): Promise<void> {
  const image = await openCheckpoint(directory);
  for (let number = 1; number <= BATCHES; number++) await image.write(checkpointBatchOf(SEED, number));
  await image.close();
}

/**
 * For each of `bits`, flips that bit in a copy of the checkpoint and reads the copy. Prints `start <bit>`, and then:
 * - `right` if the content is correct;
 * - `older` if the content is an intact earlier version of the checkpoint;
 * - `damaged` if reading detected the corruption;
 * - `absent <why>` if the store opened without a checkpoint;
 * - `wrong <why>` if the content is incorrect or the error is unexpected.
 */
export async function flipImageAndCheck(
  subject: string,
  bits: readonly number[],
  say: (line: string) => void,
): Promise<void> {
  const file = readFileSync(join(subject, 'image', 'data.mdb'));
  for (const bit of bits) {
    const directory = `${subject}.flipped`;
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(join(directory, 'image'), { recursive: true });
    const copy = Buffer.from(file);
    copy[bit >> 3] = (copy[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    writeFileSync(join(directory, 'image', 'data.mdb'), copy);
    say(`start ${String(bit)}`);
    say(await outcomeOf(directory));
  }
  process.exit(0);
}

async function outcomeOf(directory: string): Promise<string> {
  const image = await openCheckpoint(directory);
  try {
    if (image.state === undefined) return `absent ${String(image.absence)}`;
    const { slot, stateHash } = image.state;
    const found = await contentOf(image.records());
    if (stateHash !== `hash-${String(slot)}`) return `wrong hash ${stateHash}`;
    const expected = imageAfter(SEED, slot);
    if (JSON.stringify([...found]) !== JSON.stringify([...expected].sort(([a], [b]) => (a < b ? -1 : 1))))
      return `wrong content at ${String(slot)}`;
    return slot === BATCHES ? 'right' : 'older';
  } catch (error) {
    return (error as { code?: string }).code === 'imageDamaged' ? 'damaged' : `wrong error ${String(error)}`;
  } finally {
    await image.close();
  }
}
