/** Seeded tests of torn writes and damage. SYNOD_TEST_SEED chooses other logs, sectors and bits. */
import type { LogWrite, Slot } from '@synod/consensus';
import { TEST_SEED } from '@synod/testkit';
import { accept, ballotOf, newDirectory, removeDirectories } from '../../storage.spec-support.js';
import { batchOf, generator } from '../crash-model.spec-support.js';
import type { Commit } from './commit-format.js';
import { BLOCK_BYTES, SECTOR_BYTES, sectorOffsets } from './sectors.js';
import {
  appendAndCrash,
  commitsOf,
  contentsOf,
  copyOf,
  crashedLog,
  editSegment,
  flipBit,
  lastCommitOf,
} from './segments.spec-support.js';
import type { LogContents } from './segments.spec-support.js';

const TORN = [expect.stringContaining('torn')];

afterEach(removeDirectories);

function batches(count: number): (readonly LogWrite[])[] {
  return Array.from({ length: count }, (_, index) => batchOf(TEST_SEED, index + 1));
}

function sectorsOf({ summary, endOffset }: Commit): number[] {
  return sectorOffsets(summary.at.offset, endOffset);
}

/** Turns sectors of a commit back into zeros, as if they had never reached the disk. */
function unwrite(directory: string, { summary }: Commit, offsets: readonly number[]): void {
  editSegment(directory, summary.at.segment, (bytes) => {
    for (const offset of offsets) bytes.fill(0, offset, offset + SECTOR_BYTES);
  });
}

describe('a power cut during the last write', () => {
  const promise: LogWrite = { kind: 'promised', ballot: ballotOf(99) };

  async function expectDropped(last: readonly LogWrite[], cutsOf: (sectors: number[]) => number[][]): Promise<void> {
    const subject = await crashedLog(batches(8));
    const before = await contentsOf(copyOf(subject));
    await appendAndCrash(subject, [last]);
    const commit = await lastCommitOf(subject);
    const sectors = sectorsOf(commit);
    const copy = newDirectory();
    for (const missing of cutsOf(sectors)) {
      unwrite(copyOf(subject, copy), commit, missing);
      const reports = missing.length < sectors.length ? TORN : [];
      expect({ missing, ...(await contentsOf(copy)) }).toEqual({ missing, ...before, reports });
    }
  }

  test('a commit of one block is dropped whole, whichever of its sectors have landed', () =>
    expectDropped([promise, accept(20, 'y'.repeat(600), 99)], (sectors) => {
      expect(sectors).toHaveLength(8);
      return Array.from({ length: 255 }, (_, index) => sectors.filter((_, bit) => ((index + 1) >> bit) & 1));
    }));

  test.each([
    ['a payload of zeros', [accept(20, '\0'.repeat(9_000), 99)]],
    ['a summary of several blocks', Array.from({ length: 230 }, (_, index) => accept(20 + index, '', 99))],
  ])('a commit with %s is dropped whole, if it is cut at any sector, in any order', (_name, writes) =>
    expectDropped([promise, ...writes], (sectors) => {
      const random = generator(TEST_SEED);
      const ranks = new Map(sectors.map((offset) => [offset, random(2 ** 30)]));
      const shuffled = sectors.toSorted((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0));
      const orders = [sectors, sectors.toReversed(), shuffled];
      return sectors.flatMap((offset, landed) => [[offset], ...orders.map((order) => order.slice(landed))]);
    }),
  );

  test('many power cuts in a row never bring back a dropped commit, also where the log moves to another segment', async () => {
    const random = generator(TEST_SEED);
    const directory = await crashedLog([]);
    const held = new Map<Slot, string>();
    for (let round = 1; round <= 60; round++) {
      const slot = 1 + random(20);
      const text = `${String(round)}${'k'.repeat(random(9_000))}`;
      held.set(slot, text);
      const torn = accept(1 + random(20), 't'.repeat(random(round % 10 === 0 ? 300_000 : 20_000)), round);
      await appendAndCrash(directory, [[accept(slot, text, round)], [torn]]);
      const commit = await lastCommitOf(directory);
      const sectors = sectorsOf(commit);
      const certain = random(sectors.length);
      const missing = sectors.filter((_, index) => index === certain || random(3) === 0);
      unwrite(directory, commit, missing);
      const found = await contentsOf(copyOf(directory));
      expect([found.held, found.unknownSlots]).toEqual([held, []]);
    }
    expect((await lastCommitOf(directory)).summary.at.segment).toBeGreaterThan(2);
  });
});

describe('damage', () => {
  let subject: string;
  let intact: LogContents;
  let commits: Commit[];
  /** The commits to damage: the two around a change of segment, and the last one. */
  let victims: Commit[];

  beforeEach(async () => {
    const last = [{ kind: 'promised', ballot: ballotOf(99) }, accept(150, 'z'.repeat(700), 99)] as const;
    subject = await crashedLog([...batches(56), last]);
    intact = await contentsOf(copyOf(subject));
    commits = await commitsOf(subject);
    const secondSegment = commits.findIndex(({ summary }) => summary.at.segment === 2);
    expect(secondSegment).toBeGreaterThan(0);
    victims = [secondSegment - 1, secondSegment, -1].flatMap((index) => commits.at(index) ?? []);
  });

  /** Returns the untrimmed slots whose latest record is in `commit`. */
  function latestSlotsIn(commit: Commit): Slot[] {
    const later = commits.slice(commits.indexOf(commit) + 1).flatMap(({ summary }) => summary.entries);
    const slots = commit.summary.entries.map(([slot]) => slot);
    return slots.filter((slot) => intact.held.has(slot) && !later.some(([other]) => other === slot));
  }

  /** Damages a copy of the log, and checks that nothing is lost but slots of `commit`. Returns those slots. */
  async function unknownAfter(commit: Commit, copy: string, damage: (bytes: Buffer) => void): Promise<readonly Slot[]> {
    editSegment(copyOf(subject, copy), commit.summary.at.segment, damage);
    const found = await contentsOf(copy);
    const { unknownSlots } = found;
    expect(latestSlotsIn(commit)).toEqual(expect.arrayContaining([...unknownSlots]));
    expect(found).toEqual({
      ...intact,
      held: new Map([...intact.held].filter(([slot]) => !unknownSlots.includes(slot))),
      unknownSlots,
      reports: unknownSlots.length > 0 ? [expect.stringContaining('damaged')] : [],
    });
    return unknownSlots;
  }

  test('one flipped bit in a stamp, a summary, an entry or padding makes at most one slot unknown', async () => {
    const random = generator(TEST_SEED);
    const copy = newDirectory();
    const counts = new Set<number>();
    for (const commit of victims) {
      for (const sector of sectorsOf(commit)) {
        // These bytes are in the stamp, in a summary's checksum or length, and anywhere in the sector.
        for (const offset of [random(4), 4 + random(8), random(SECTOR_BYTES)]) {
          const unknown = await unknownAfter(commit, copy, (bytes) => flipBit(bytes, sector + offset, random(8)));
          counts.add(unknown.length);
        }
      }
    }
    expect(counts).toEqual(new Set([0, 1]));
  });

  test('a sector of garbage in any place of a commit costs no more than slots of that commit', async () => {
    const random = generator(TEST_SEED);
    const copy = newDirectory();
    const garbage = Buffer.from(Array.from({ length: SECTOR_BYTES }, () => random(256)));
    for (const commit of victims) {
      for (const sector of sectorsOf(commit)) await unknownAfter(commit, copy, (bytes) => bytes.set(garbage, sector));
    }
  });

  test('any commit but the last can be lost whole, and then exactly its slots are unknown', async () => {
    const copy = newDirectory();
    for (const [index, commit] of commits.slice(0, -1).entries()) {
      const { summary, endOffset } = commit;
      const filler = index % 2 === 0 ? 0 : 0xa5;
      const unknown = await unknownAfter(commit, copy, (bytes) => bytes.fill(filler, summary.at.offset, endOffset));
      expect(new Set(unknown)).toEqual(new Set(latestSlotsIn(commit)));
    }
  });

  test('a flipped bit or a sector of garbage in preallocated space changes nothing', async () => {
    const random = generator(TEST_SEED);
    const copy = newDirectory();
    const last = await lastCommitOf(subject);
    for (const sector of sectorOffsets(last.endOffset, last.endOffset + 2 * BLOCK_BYTES)) {
      const flip = (bytes: Buffer): void => flipBit(bytes, sector + random(SECTOR_BYTES), random(8));
      expect(await unknownAfter(last, copy, flip)).toEqual([]);
      expect(await unknownAfter(last, copy, (bytes) => bytes.fill(0xff, sector, sector + SECTOR_BYTES))).toEqual([]);
    }
  });
});
