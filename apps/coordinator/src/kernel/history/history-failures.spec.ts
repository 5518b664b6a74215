import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryHistoryStore } from '@synod/storage';
import type { MissingBlocks } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import { advance, aFinishedJob as record, quiet } from '../../testing/basics.spec-support.js';
import { HistoryGap, RETRIES_BEFORE_LOSS } from './history-gap.js';
import { serveHistory } from './history-server.js';
import { MAX_HOLD_BACK_MS } from './history-writer.js';
import { DEFAULT_HISTORY_LIMITS, History } from './history.js';
import { openHistory } from './open-history.js';

const { FetchHistory } = services.PaxosService.service;
const ALL = { states: [], queue: '' };
const INCOMPLETE = { reason: 'HISTORY_INCOMPLETE' };
const unencodable = (slot: number) => record(slot, { spec: undefined as never });

describe('a history that fails', () => {
  let clock: VirtualClock;
  let directory: string;
  const modules = () => ({ clock, timers: clock, logger: quiet, groupId: 0, limits: DEFAULT_HISTORY_LIMITS });

  beforeEach(() => {
    clock = new VirtualClock();
    directory = mkdtempSync(join(tmpdir(), 'synod-history-'));
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  /** A history in memory, whose writes fail while `disk.isBroken`. */
  function inMemory() {
    const disk: { isBroken: boolean; noted?: MissingBlocks | undefined } = { isBroken: false };
    const store = new MemoryHistoryStore(() => (disk.isBroken ? Promise.reject(new Error('EIO')) : Promise.resolve()));
    const file = {
      write: async (blocks: MissingBlocks) => void (disk.noted = blocks),
      remove: async () => void (disk.noted = undefined),
    };
    return { disk, store, history: new History(store, modules(), { file }) };
  }

  function fillFrom(history: History, peers: readonly History[]): HistoryGap {
    const gap = new HistoryGap({
      history,
      timers: clock,
      logger: quiet,
      knowsMembers: () => true,
      peerIds: () => peers.map((_peer, index) => String(index)),
      fetch: async function* (peer, query) {
        const server = { history: peers[Number(peer)] as History, appliedSlot: () => 1_000, timers: clock };
        const request = FetchHistory.requestDeserialize(FetchHistory.requestSerialize(query));
        for await (const response of serveHistory(server, request))
          yield FetchHistory.responseDeserialize(FetchHistory.responseSerialize(response));
      },
    });
    gap.startFilling();
    return gap;
  }

  async function untilComplete(history: History): Promise<void> {
    while (history.missing !== undefined) await advance(clock, 100, 100);
  }

  it('a job that cannot be encoded is counted once, also after a replay, and the others of its entry are kept', async () => {
    const jobs = [record(1), unencodable(2), record(3)];
    const history = await openHistory(directory, 0, modules());
    history.retired(10, jobs);
    await history.written();
    expect(history.component.degradation?.reason).toContain(record(2).jobId);
    await history.stop();
    const again = await openHistory(directory, 0, modules());
    again.retired(10, jobs);
    expect((await again.list(ALL, undefined, 10)).records).toEqual([record(3), record(1)]);
    expect(again.losses).toMatchObject({ jobs: 1, jobIds: [record(2).jobId] });
    await again.stop();
  });

  it('a member that fetches a history with losses counts them too', async () => {
    const peer = inMemory().history;
    peer.retired(10, [record(1), unencodable(2)]);
    const { history } = inMemory();
    await history.skipTo(20, '0');
    fillFrom(history, [peer]);
    await untilComplete(history);
    expect([history.find(record(1).jobId), history.losses?.jobs]).toEqual([record(1), 1]);
  });

  it('failing writes hold back the checkpoint for a while, and then note on disk what is missing', async () => {
    const { disk, store, history } = inMemory();
    disk.isBroken = true;
    history.retired(10, [record(1), record(2)]);
    await expect(history.secured()).rejects.toThrow();
    await expect(history.list(ALL, undefined, 10)).rejects.toMatchObject(INCOMPLETE);
    expect([disk.noted, history.component.degradation?.reason]).toEqual([undefined, expect.stringContaining('EIO')]);
    clock.advance(MAX_HOLD_BACK_MS);
    await history.secured();
    expect(disk.noted).toMatchObject({ from: { slot: 10 }, throughSlot: 10, droppedJobs: 2 });
    disk.isBroken = false;
    await history.secured();
    expect([disk.noted, store.jobCount, history.component.degradation]).toEqual([undefined, 2, undefined]);
  });

  it('jobs that do not fit into memory while writes fail are fetched from another member afterwards', async () => {
    const { disk, store, history } = inMemory();
    const peer = inMemory().history;
    fillFrom(history, [peer]);
    disk.isBroken = true;
    history.retired(10, [record(1, { principal: 'x'.repeat(65 * 2 ** 20) })]);
    for (const member of [history, peer]) member.retired(11, [record(2)]);
    expect(history.missing).toMatchObject({ from: { slot: 11 }, throughSlot: 11, droppedJobs: 1 });
    disk.isBroken = false;
    await untilComplete(history);
    expect([history.find(record(2).jobId), store.jobCount, history.losses]).toEqual([record(2), 2, undefined]);
  });

  it('a block that is damaged on disk is never left out in silence, and is repaired from another member', async () => {
    const jobs = [record(1, { principal: 'damage-here' }), record(2)];
    const peer = inMemory().history;
    const first = await openHistory(directory, 0, modules());
    for (const member of [first, peer]) member.retired(10, jobs);
    await first.stop();
    const file = join(directory, 'history', 'blocks', 'data.mdb');
    const bytes = readFileSync(file);
    bytes.write('X', bytes.indexOf('damage-here'));
    writeFileSync(file, bytes);

    const history = await openHistory(directory, 10, modules());
    fillFrom(history, [peer]);
    expect(() => history.blocksFrom({ slot: 0, part: 0 }, 10, 1e6)).toThrow('damaged records');
    expect([history.find(record(2).jobId), history.missing?.throughSlot]).toEqual([undefined, 10]);
    await untilComplete(history);
    expect((await history.list(ALL, undefined, 10)).records).toEqual(jobs.toReversed());
    expect(history.losses).toBeUndefined();
    await history.stop();
  });

  it('jobs that every member has dropped count as lost after a while, but not while a member is unreachable', async () => {
    const members = [inMemory(), inMemory()].map(({ store }) => {
      const missing = { from: { slot: 10, part: 0 }, throughSlot: 12, preferredId: '', droppedJobs: 3 };
      store.extent = { throughSlot: 12, missing };
      return new History(store, modules());
    });
    const [history, peer] = members as [History, History];
    const peers = [peer, undefined as never];
    fillFrom(history, peers);
    await advance(clock, (RETRIES_BEFORE_LOSS + 5) * 1_000, 1_000);
    expect(history.losses).toBeUndefined();
    peers.pop();
    await advance(clock, (RETRIES_BEFORE_LOSS + 5) * 1_000, 1_000);
    expect([history.missing, history.losses?.jobs]).toEqual([undefined, 3]);
    expect(history.component.degradation?.reason).toContain('lost');
  });

  it('a history that cannot be opened is left alone, and the next start fetches what it has missed', async () => {
    const first = await openHistory(directory, 0, modules());
    const peer = inMemory().history;
    for (const member of [first, peer]) member.retired(10, [record(1)]);
    await first.stop();
    const blocks = join(directory, 'history', 'blocks');
    renameSync(blocks, `${blocks}.away`);
    writeFileSync(blocks, 'not a directory');

    const broken = await openHistory(directory, 10, modules());
    expect([broken.component.degradation?.needsRestart, broken.missing?.from.slot]).toEqual([true, 0]);
    for (const member of [broken, peer]) member.retired(20, [record(2)]);
    expect(broken.find(record(2).jobId)).toEqual(record(2));
    await broken.stop();
    rmSync(blocks);
    renameSync(`${blocks}.away`, blocks);

    const history = await openHistory(directory, 20, modules());
    expect(history.missing).toMatchObject({ from: { slot: 11 }, throughSlot: 20 });
    fillFrom(history, [peer]);
    await untilComplete(history);
    expect((await history.list(ALL, undefined, 10)).records).toEqual([record(2), record(1)]);
    expect(existsSync(join(directory, 'history-unwritten.json'))).toBe(false);
    await history.stop();
  });

  it('a history whose file is garbage does not crash the process', async () => {
    const blocks = join(directory, 'history', 'blocks');
    mkdirSync(blocks, { recursive: true });
    writeFileSync(join(blocks, 'data.mdb'), Buffer.alloc(100_000, 'garbage'));
    const history = await openHistory(directory, 10, modules());
    expect(history.component.degradation?.reason).toContain('is damaged');
    await history.stop();
  });

  it('a history that was deleted is missing up to the checkpoint', async () => {
    const history = await openHistory(directory, 10, modules());
    expect(history.missing).toMatchObject({ from: { slot: 0 }, throughSlot: 10 });
    await history.stop();
  });
});
