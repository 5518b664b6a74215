import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeOldDirectory } from '../../kernel/storage/old-directory.spec-support.js';
import { inspectLog } from './inspect/inspect-log.js';
import { filesOf } from './stopped-members.spec-support.js';
import { withSurvivors } from './survivors.js';

describe('reading a copy of a directory of version 0.1', () => {
  let root: string;
  let directory: string;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'synod-log-copy-'));
    directory = join(root, 'c1');
    writeOldDirectory(directory);
  });

  afterEach(() => rmSync(root, { recursive: true }));

  it('an inspection lists the entries of an old log, and changes no file', async () => {
    const before = filesOf(directory);
    const log = await inspectLog(directory, undefined, mkdtempSync(join(root, 'scratch-')));
    expect(log).toMatchObject({ coordinatorId: 'c1', firstSlot: 1, lastSlot: 54 });
    expect(log.entries.filter(({ kind }) => kind === 'damaged' || kind === 'missing')).toEqual([]);
    expect(filesOf(directory)).toEqual(before);
  });

  it('a recovery reads the log and the checkpoint of an old survivor, and changes none of its files', async () => {
    const before = filesOf(directory);
    const found = await withSurvivors([directory], root, ([survivor]) => Promise.resolve(survivor?.found));
    expect(found).toMatchObject({ lastSlot: 54, unknownSlots: [] });
    expect(found?.imageSlot).toBeGreaterThan(0);
    expect(filesOf(directory)).toEqual(before);
  });
});
