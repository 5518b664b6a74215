import {
  copyFileSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { LogWrite } from '@synod/consensus';
import {
  accept,
  ballotOf,
  factsOf,
  identityOf,
  newDirectory,
  removeDirectories,
  textOf,
} from '../../storage.spec-support.js';
import { placeholderOf, segmentsOf } from '../segment-directory.js';
import { BLOCK_BYTES, SECTOR_BYTES } from './sectors.js';
import {
  appendAndCrash,
  commitsOf,
  contentsOf,
  copyOf,
  crashedLog,
  editSegment,
  flipBit,
  lastCommitOf,
  openLog,
  segmentPath,
} from './segments.spec-support.js';

afterAll(removeDirectories);

const promise = (round: number): LogWrite => ({ kind: 'promised', ballot: ballotOf(round) });
const PEER: LogWrite = { kind: 'peer', nodeId: 'c2', storageId: 'storage-2' };

function flipText(directory: string, text: string): void {
  editSegment(directory, 1, (bytes) => flipBit(bytes, bytes.lastIndexOf(text)));
}

/** Overwrites `count` whole commits, starting with the one at `index`, which counts from the end if it is negative. */
async function destroyCommits(directory: string, index: number, count = 1): Promise<void> {
  for (const { summary, endOffset } of (await commitsOf(directory)).slice(index).slice(0, count)) {
    editSegment(directory, summary.at.segment, (bytes) => bytes.fill(0xa5, summary.at.offset, endOffset));
  }
}

/** Turns the sector with this index in the last commit back into zeros. */
async function tearLastCommit(directory: string, sector: number): Promise<void> {
  const { segment, offset } = (await lastCommitOf(directory)).summary.at;
  const start = offset + sector * SECTOR_BYTES;
  editSegment(directory, segment, (bytes) => bytes.fill(0, start, start + SECTOR_BYTES));
}

describe('torn commits', () => {
  test('a last commit with a blank sector is dropped with a warning, and its flush is not counted', async () => {
    const directory = await crashedLog([
      [promise(1), accept(1, 'kept')],
      [promise(2), accept(1, 'torn', 2)],
    ]);
    const { flushes } = (await lastCommitOf(directory)).summary;
    await tearLastCommit(directory, 3);
    const log = await openLog(copyOf(directory));
    expect(log.recover().flushes).toBe(flushes - 1);
    await log.close();
    const kept = { promisedRound: 1, held: new Map([[1, 'kept']]), unknownSlots: [] };
    expect(await contentsOf(directory)).toMatchObject({ ...kept, reports: [expect.stringContaining('torn')] });
    expect(await contentsOf(directory)).toMatchObject({ ...kept, reports: [] });
  });

  test('the rest of a torn commit is erased, so that it cannot complete a later torn commit', async () => {
    const directory = await crashedLog([[accept(1, 'kept')], [accept(2, 'dropped'.repeat(9_000))]]);
    await tearLastCommit(directory, 0);
    await appendAndCrash(directory, []);
    editSegment(directory, 1, (bytes) => expect(bytes.includes('dropped')).toBe(false));
  });

  test('a stray bit in its blank sector does not make a torn commit look damaged', async () => {
    const directory = await crashedLog([[accept(1, 'x'.repeat(2_000))]]);
    const { offset } = (await lastCommitOf(directory)).summary.at;
    await tearLastCommit(directory, 2);
    editSegment(directory, 1, (bytes) => flipBit(bytes, offset + 2 * SECTOR_BYTES + 9));
    expect(await contentsOf(directory)).toMatchObject({ lastSlot: 0, unknownSlots: [] });
  });

  test('P14: a flipped bit in a last commit full of zeros is damage, not a torn write', async () => {
    const directory = await crashedLog([[promise(3), accept(1, `${'\0'.repeat(3_000)}end`)]]);
    flipText(directory, 'end');
    expect(await contentsOf(directory)).toMatchObject({ promisedRound: 3, unknownSlots: [1] });
  });

  test('P14: a blank sector is damage if any sector of a later commit has landed', async () => {
    const directory = await crashedLog([[promise(3), accept(1, 'x'.repeat(2_000))], [accept(2, 'torn')]]);
    const { offset } = (await lastCommitOf(directory)).summary.at;
    editSegment(directory, 1, (bytes) => bytes.fill(0, offset, offset + BLOCK_BYTES - SECTOR_BYTES));
    await tearLastCommit(directory, 2);
    expect(await contentsOf(directory)).toMatchObject({ promisedRound: 3, lastSlot: 1, unknownSlots: [1] });
  });

  test('after a clean stop, even a blank sector in the last append is damage', async () => {
    const directory = newDirectory();
    const log = await openLog(directory);
    await Promise.all([log.append([promise(3), accept(1, 'acknowledged')]), log.close()]);
    editSegment(directory, 1, (bytes) => {
      const offset = bytes.indexOf('acknowledged');
      const start = offset - (offset % BLOCK_BYTES);
      bytes.fill(0, start, start + BLOCK_BYTES);
    });
    expect(await contentsOf(directory)).toMatchObject({ promisedRound: 3, unknownSlots: [1] });
  });

  test('P16: a last commit that only the page cache had survives, because the next start writes it again', async () => {
    const directory = await crashedLog([[promise(3), accept(1, 'cached')]]);
    const { summary, endOffset } = await lastCommitOf(directory);
    await appendAndCrash(directory, []);
    editSegment(directory, 1, (bytes) => bytes.fill(0, summary.at.offset, endOffset));
    expect(await contentsOf(directory)).toMatchObject({ promisedRound: 3, held: new Map([[1, 'cached']]) });
  });
});

describe('damaged records', () => {
  const twice = [
    [accept(1, 'older'), accept(2, 'other')],
    [promise(2), PEER, accept(1, 'newer', 2)],
    [accept(4, 'last')],
  ];
  const rest = {
    promisedRound: 2,
    peers: new Map([['c2', 'storage-2']]),
    held: new Map([
      [2, 'other'],
      [4, 'last'],
    ]),
  };

  test('P14: a damaged entry stays unknown, and never shows its older value, until it is accepted again', async () => {
    const directory = await crashedLog(twice);
    flipText(directory, 'newer');
    expect(await contentsOf(directory)).toMatchObject({ ...rest, unknownSlots: [1] });
    expect(await contentsOf(directory)).toMatchObject({ ...rest, unknownSlots: [1] });
    await appendAndCrash(directory, [[accept(1, 'repaired', 3)]]);
    const repaired = await contentsOf(directory);
    expect([repaired.held.get(1), repaired.unknownSlots, repaired.reports]).toEqual(['repaired', [], []]);
  });

  test('P14: a commit that is lost whole makes its slots unknown, and keeps its promise and its peer', async () => {
    const directory = await crashedLog(twice);
    await destroyCommits(directory, -2);
    expect(await contentsOf(directory)).toMatchObject({ ...rest, unknownSlots: [1] });
  });

  test('a damaged summary of the last commit is replaced by its copy', async () => {
    const directory = await crashedLog([[promise(7), accept(1, 'a')]]);
    editSegment(directory, 1, (bytes) => flipBit(bytes, bytes.indexOf('"round":7') + '"round":'.length));
    expect(await contentsOf(directory)).toMatchObject({ promisedRound: 7, held: new Map([[1, 'a']]), reports: [] });
  });

  test.each([
    ['the last commit', -1, 1],
    ['two commits in a row', -3, 2],
  ])('P2: a log that has lost %s whole is refused, again and again', async (_name, index, count) => {
    const directory = await crashedLog(twice);
    await destroyCommits(directory, index, count);
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
  });

  test('damage that appears while the log is open is found by the next read', async () => {
    const directory = await crashedLog(twice);
    const log = await openLog(directory);
    flipText(directory, 'other');
    expect(log.read(1, 4, 1e6).map(textOf)).toEqual(['newer']);
    expect(factsOf(() => log.read(2, 4, 1e6))).toEqual({ code: 'slotUnknown', slot: 2 });
    await log.append([accept(2, 'fetched')]);
    expect(log.read(1, 4, 1e6).map(textOf)).toEqual(['newer', 'fetched', 'last']);
    await log.close();
  });
});

describe('a log of several segments', () => {
  const SLOTS = 40;
  const TEXT = 'x'.repeat(30_000);
  const commits = Array.from({ length: SLOTS }, (_, index) => [PEER, accept(index + 1, TEXT)]);
  let subject: string;
  let foreign: string;
  let lastSegment: number;

  beforeAll(async () => {
    subject = await crashedLog(commits);
    foreign = await crashedLog(commits, 'c9');
    lastSegment = (await lastCommitOf(subject)).summary.at.segment;
    expect(lastSegment).toBeGreaterThan(2);
  });

  const faults: Record<string, (directory: string, segment: number) => void> = {
    missing: (directory, segment) => rmSync(segmentPath(directory, segment)),
    emptied: (directory, segment) => truncateSync(segmentPath(directory, segment)),
    'cut after its first commit': (directory, segment) => truncateSync(segmentPath(directory, segment), 36_864),
    'taken from another log': (directory, segment) => {
      copyFileSync(segmentPath(foreign, segment), segmentPath(directory, segment));
    },
    'swapped with another segment': (directory, segment) => {
      const other = segmentPath(directory, segment === 1 ? 2 : 1);
      renameSync(other, `${other}.moved`);
      renameSync(segmentPath(directory, segment), other);
      renameSync(`${other}.moved`, segmentPath(directory, segment));
    },
  };

  test.each(Object.entries(faults))(
    'it is refused if its first, a middle or its last segment is %s',
    async (_, fault) => {
      for (const segment of [1, 2, lastSegment]) {
        const directory = copyOf(subject);
        fault(directory, segment);
        await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
      }
    },
  );

  test('one trim frees the disk, and the identity and the peers outlive the segments that first had them', async () => {
    const directory = copyOf(subject);
    await appendAndCrash(directory, [[{ kind: 'trimmed', throughSlot: SLOTS - 1 }]]);
    const bytes = readdirSync(segmentsOf(directory)).map((name) => statSync(join(segmentsOf(directory), name)).size);
    expect(bytes.length).toBeLessThanOrEqual(3);
    expect(statSync(segmentPath(directory, 1), { throwIfNoEntry: false })).toBeUndefined();
    expect(await contentsOf(directory)).toMatchObject({
      peers: new Map([['c2', 'storage-2']]),
      held: new Map([[SLOTS, TEXT]]),
    });
  });

  test('a start deletes what a crash has left of trimmed segments and of a segment in preparation', async () => {
    const directory = copyOf(subject);
    await appendAndCrash(directory, [[{ kind: 'trimmed', throughSlot: SLOTS - 1 }]]);
    copyFileSync(segmentPath(subject, 1), segmentPath(directory, 1));
    writeFileSync(segmentPath(directory, lastSegment + 2), Buffer.alloc(5_000));
    expect(await contentsOf(directory)).toMatchObject({ held: new Map([[SLOTS, TEXT]]), reports: [] });
    expect(statSync(segmentPath(directory, 1), { throwIfNoEntry: false })).toBeUndefined();
  });

  test('P3: a directory whose segments are gone is never formatted again', async () => {
    const directory = copyOf(subject);
    rmSync(segmentsOf(directory), { recursive: true });
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
    rmSync(join(directory, 'log'), { recursive: true });
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
  });

  test('a damaged or missing placeholder is written again, but a second log in its place is refused', async () => {
    const directory = copyOf(subject);
    const placeholder = readFileSync(placeholderOf(directory));
    rmSync(join(directory, 'log'), { recursive: true });
    await contentsOf(directory);
    expect(readFileSync(placeholderOf(directory))).toEqual(placeholder);
    writeFileSync(placeholderOf(directory), Buffer.alloc(8_192, 1));
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
  });

  test('the identity file is written again when damaged, and refused when it is of another storage id', async () => {
    const directory = copyOf(subject);
    const file = join(directory, 'identity');
    const right = readFileSync(file);
    for (const damaged of [Buffer.alloc(0), Buffer.from('{')]) {
      writeFileSync(file, damaged);
      await contentsOf(directory);
      expect(readFileSync(file)).toEqual(right);
    }
    writeFileSync(file, JSON.stringify(identityOf('other')));
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'unsupportedFormat' });
    rmSync(file);
    await contentsOf(directory);
    expect(readFileSync(file)).toEqual(right);
  });
});
