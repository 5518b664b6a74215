import { ballotOf, entryOf, identityOf, newDirectory, removeDirectories } from '../../storage.spec-support.js';
import { encodeEntry } from '../entry-record.js';
import { segmentsOf } from '../segment-directory.js';
import { newLogState } from '../log-state.js';
import type { LogState } from '../log-state.js';
import { SegmentLog } from './segment-log.js';
import { commitsOf } from './segments.spec-support.js';

const STATE: LogState = {
  ...newLogState(identityOf('c1')),
  flushes: 5,
  incarnation: 2,
  promised: ballotOf(3),
  trimmedThroughSlot: 4,
  chosenThroughSlot: 6,
  lastSlot: 8,
};
const NOT_READY = { invariant: 'a commit needs an open log whose previous commit has succeeded' };

let directory: string;
let log: SegmentLog;

beforeEach(async () => {
  directory = newDirectory();
  log = await SegmentLog.create(segmentsOf(directory), STATE);
  await log.commit(STATE, new Map());
});

afterEach(() => log.close());
afterAll(removeDirectories);

test.each<[string, Partial<LogState>]>([
  ['I1 promised never falls', { promised: ballotOf(2) }],
  ['the flush count never falls', { flushes: 4 }],
  ['the incarnation never falls', { incarnation: 1 }],
  ['the trim point never falls', { trimmedThroughSlot: 3 }],
  ['the chosen slot never falls', { chosenThroughSlot: 5 }],
  ['the last slot never falls', { lastSlot: 7 }],
  ['trim point <= last slot', { trimmedThroughSlot: 9 }],
])('a commit that breaks "%s" is not written, and neither is any later commit', async (invariant, change) => {
  await expect(log.commit({ ...STATE, ...change }, new Map())).rejects.toMatchObject({ invariant });
  await expect(log.commit(STATE, new Map())).rejects.toMatchObject(NOT_READY);
  expect(await commitsOf(directory)).toHaveLength(1);
});

test.each([4, 9])('a log of the slots 5 to 8 does not write an entry for slot %d', async (slot) => {
  const commit = log.commit(STATE, new Map([[slot, encodeEntry(entryOf(slot, 'outside'))]]));
  await expect(commit).rejects.toMatchObject({ invariant: 'trim point < written slot <= last slot' });
  expect(await commitsOf(directory)).toHaveLength(1);
});

test('a commit cannot start while another commit is being written', async () => {
  const first = log.commit(STATE, new Map());
  await expect(log.commit(STATE, new Map())).rejects.toMatchObject(NOT_READY);
  await first;
  expect(await commitsOf(directory)).toHaveLength(2);
});
