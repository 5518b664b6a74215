import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { mintJobId } from '@synod/jobs';
import { migrateDirectory } from '@synod/migrations';
import { openCheckpointStore, openHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { quiet } from '../../testing/basics.spec-support.js';
import { toBlocks } from './history-blocks.js';
import { History } from './history.js';

// A job history file that version 0.1 wrote. It holds four batches of ten jobs. The jobs of each batch finished in
// reverse order: the third to finish failed with status 7, and the fifth was cancelled.
const STORED = join(__dirname, '../../../../../libs/migrations/testdata/history-0.1.mdb.gz');
const JOBS = 40;
const ALL = { states: [], queue: '' };

describe('finished jobs of version 0.1', () => {
  let directory: string;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'synod-history-'));
    mkdirSync(join(directory, 'history'));
    writeFileSync(join(directory, 'history/data.mdb'), gunzipSync(readFileSync(STORED)));
    const checkpoint = await openCheckpointStore({ directory, owner: 'owner' });
    await checkpoint.write({ slot: 77, stateHash: '', changes: [] });
    await checkpoint.close();
    await migrateDirectory(directory, { toBlocks });
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  const openHistory = (): { history: History; jobCount: number } => {
    const store = openHistoryStore(join(directory, 'history/blocks'));
    const clock = new VirtualClock();
    const limits = { maxRecords: 1e9, keptForMs: 1e15 };
    const history = new History(store, { clock, timers: clock, logger: quiet, groupId: 0, limits });
    return { history, jobCount: store.jobCount };
  };

  it('are all there, as they were, and the old file is gone', async () => {
    expect(existsSync(join(directory, 'history/data.mdb'))).toBe(false);
    const { history, jobCount } = openHistory();
    expect(jobCount).toBe(JOBS);
    const { records } = await history.list(ALL, undefined, 100);
    const actual = records.map(({ spec: { task }, state }) => [task.kind === 'exec' ? task.args[1] : '', state]);
    const expected = Array.from({ length: JOBS }, (_none, place) => JOBS - 1 - place).map((number) => {
      const ended = 9 - (number % 10);
      return [`echo ${String(number)}`, ended === 2 ? 'failed' : ended === 4 ? 'cancelled' : 'succeeded'];
    });
    expect(actual).toEqual(expected);
    const [newest] = records;
    expect(history.find(newest?.jobId ?? '')).toStrictEqual(newest);
    expect(newest).toStrictEqual({
      ...newest,
      revision: 4,
      submittedAtMs: 1_790_000_000_210,
      finishedAtMs: 1_790_000_000_217,
      lostAttempts: 0,
    });
    await history.stop();
  });

  it('can be filtered by state', async () => {
    const { history } = openHistory();
    const { records } = await history.list({ ...ALL, states: ['failed'] }, undefined, 100);
    expect(records.map(({ state }) => state)).toEqual(['failed', 'failed', 'failed', 'failed']);
    await history.stop();
  });

  it('a replay skips the slots in the checkpoint and adds the rest', async () => {
    const { history } = openHistory();
    const [record] = (await history.list(ALL, undefined, 1)).records;
    if (record === undefined) throw new Error('there is none');
    const later = { ...record, jobId: mintJobId(0, 76, 0) };
    history.retired(77, [later]);
    expect(history.find(later.jobId)).toBeUndefined();
    history.retired(78, [later]);
    expect(history.find(later.jobId)).toStrictEqual(later);
    await history.stop();
  });
});
