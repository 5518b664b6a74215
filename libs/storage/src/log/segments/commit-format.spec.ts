import { createHash } from 'node:crypto';
import { ballotOf, entryOf, identityOf } from '../../storage.spec-support.js';
import { encodeEntry } from '../entry-record.js';
import { decodeCommit, encodeCommit, summaryRecordAt } from './commit-format.js';
import type { Summary } from './commit-format.js';
import { sectorOffsets } from './sectors.js';

const ENTRY = encodeEntry(entryOf(7, 'golden'.repeat(100)));
const SUMMARY: Summary = {
  version: 1,
  logId: 42,
  at: { segment: 2, offset: 0 },
  segmentBytes: 262_144,
  nextSegmentBytes: 524_288,
  firstSegment: 1,
  previous: { at: { segment: 1, offset: 8_192 }, slots: [6] },
  entries: [[ENTRY.slot, ENTRY.bytes.length, ENTRY.checksum]],
  flushes: 9,
  incarnation: 3,
  promised: ballotOf(1),
  trimmed: 4,
  last: 7,
  chosen: 6,
  identities: { identity: identityOf('c1'), peers: [['c2', 'storage-2']], heardFlushes: [['storage-2', 5]] },
};

test('the bytes of a commit of version 1 never change', () => {
  const { bytes } = encodeCommit(SUMMARY, [ENTRY]);
  const stamps = sectorOffsets(0, bytes.length).map((offset) => bytes.toString('latin1', offset, offset + 4));
  expect(stamps).toEqual(['summ', 'body', 'body', 'body', 'body', 'summ', 'body', 'last']);
  expect(createHash('sha256').update(bytes).digest('hex')).toBe(
    '6a7617c1189c9c14c0a8f446332a0ff841ad6da95cc2c4df613adfe72cc12d1a',
  );
});

test('a summary is decoded only if it is of this version', () => {
  const decoded = [1, 2].map((version) => {
    const record = summaryRecordAt(encodeCommit({ ...SUMMARY, version }, [ENTRY]).bytes, 0);
    return record && decodeCommit(record)?.summary;
  });
  expect(decoded).toEqual([SUMMARY, undefined]);
});
