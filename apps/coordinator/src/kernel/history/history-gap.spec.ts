import { encodeJobRecords } from '@synod/contracts';
import { mintJobId } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { rpcError } from '@synod/rpc';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import type { WireFetchHistoryResponse } from '@synod/wire';
import { advance, aFinishedJob, codeOf, quiet, settled } from '../../testing/basics.spec-support.js';
import { HistoryGap } from './history-gap.js';
import type { HistoryQuery } from './history-gap.js';
import { serveHistory } from './history-server.js';
import { History } from './history.js';

const { FetchHistory } = services.PaxosService.service;

const idOf = (slot: number): string => mintJobId(0, slot, 0);
const record = (slot: number, bytes = 0): JobRecord => aFinishedJob(slot, { principal: 'x'.repeat(bytes) });

interface Peer {
  readonly history: History;
  appliedSlot: number;
  /** How many responses the peer sends before its stream breaks. */
  breaksAfter: number;
}

/**
 * Test setup: a coordinator whose history of finished jobs is incomplete, and peers that can supply the missing jobs.
 * Job number `n` was moved to the history by the log entry in slot n + 1.
 */
class Harness {
  readonly clock = new VirtualClock();
  readonly store = new MemoryHistoryStore();
  history = this.historyOf(this.store);
  readonly peers = new Map<string, Peer>();
  readonly asked: [string, HistoryQuery][] = [];
  gap = this.newGap();

  historyOf(store: MemoryHistoryStore): History {
    const limits = { maxRecords: 1e9, keptForMs: 1e15 };
    return new History(store, { clock: this.clock, timers: this.clock, logger: quiet, groupId: 0, limits });
  }

  newGap(): HistoryGap {
    return new HistoryGap({
      history: this.history,
      timers: this.clock,
      logger: quiet,
      knowsMembers: () => true,
      peerIds: () => ['c2', 'c3'],
      fetch: (peer, query) => this.fetch(peer, query),
    });
  }

  async *fetch(peerId: string, query: HistoryQuery): AsyncGenerator<WireFetchHistoryResponse> {
    this.asked.push([peerId, query]);
    const peer = this.peers.get(peerId);
    if (peer === undefined) throw new Error('unreachable');
    const modules = { history: peer.history, appliedSlot: () => peer.appliedSlot, timers: this.clock };
    const request = FetchHistory.requestDeserialize(FetchHistory.requestSerialize(query));
    for await (const response of serveHistory(modules, request)) {
      if (peer.breaksAfter-- <= 0) throw rpcError('FAILED_PRECONDITION', '', 'broken');
      yield FetchHistory.responseDeserialize(FetchHistory.responseSerialize(response));
    }
  }

  peer(id: string, jobs: readonly number[], changes: Partial<Peer> & { bytes?: number } = {}): Peer {
    const history = this.historyOf(new MemoryHistoryStore());
    for (const slot of jobs) history.retired(slot + 1, [record(slot, changes.bytes)]);
    const peer = { history, appliedSlot: 1_000, breaksAfter: Infinity, ...changes };
    this.peers.set(id, peer);
    return peer;
  }

  get ids(): string[] {
    return this.store
      .jobsBelow(undefined, 10_000)
      .map(({ slot, index }) => mintJobId(0, slot, index))
      .reverse();
  }
}

describe('a gap in history', () => {
  it('is filled with the missing blocks from the member that sent the snapshot, and then closed', async () => {
    const harness = new Harness();
    const { history } = harness.peer('c3', [1, 10, 20, 30, 40]);
    harness.history.retired(11, [record(10)]);
    await harness.gap.open(31, 'c3');
    expect([harness.gap.isOpen, harness.asked]).toEqual([true, []]);
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect(harness.ids).toEqual([10, 20, 30].map(idOf));
    expect([harness.gap.isOpen, harness.store.extent]).toEqual([false, { throughSlot: 31, missing: undefined }]);
    expect(harness.asked.map(([peer]) => peer)).toEqual(['c3']);
    // Check that the history copied from the peer is stored exactly as on the peer: the same blocks of records, under
    // the same keys.
    await history.written();
    const blocksOf = (one: History) =>
      one.blocksFrom({ slot: 21, part: 0 }, 31, 1e6).map(({ slot, part, records }) => [slot, part, records.toString()]);
    expect(blocksOf(harness.history)).toEqual(blocksOf(history));
  });

  it('a new member fetches everything, including jobs migrated from an earlier version', async () => {
    const harness = new Harness();
    const peer = harness.peer('c2', [50]);
    await peer.history.fetched([{ slot: 0, part: 3, records: encodeJobRecords([record(7)]) }], { slot: 0, part: 4 });
    await harness.gap.open(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect([harness.gap.isOpen, harness.ids]).toEqual([false, [7, 50].map(idOf)]);
  });

  it('a member that starts over keeps only the jobs that the others still have', async () => {
    const harness = new Harness();
    harness.peer('c2', [10, 30]);
    for (const slot of [10, 20]) harness.history.retired(slot + 1, [record(slot)]);
    await harness.gap.openFromStart(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect([harness.gap.isOpen, harness.ids]).toEqual([false, [10, 30].map(idOf)]);
  });

  it('a new member learns how far back the history is complete', async () => {
    const harness = new Harness();
    const { history } = harness.peer('c2', [10]);
    await history.inheritRemovals(Buffer.from('[["queue web",{"completeFromMs":7,"setting":"keepSucceeded"}]]'));
    await harness.gap.open(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect(harness.history.horizon({ queue: 'web' })).toEqual({ completeFromMs: 7, setting: 'keepSucceeded' });
    expect(harness.history.horizon({ queue: 'other' })).toBeUndefined();
  });

  it('a repair brings back no job that was removed, and drops a block that the other member no longer has', async () => {
    const harness = new Harness();
    const { history, store } = harness;
    const { history: peer } = harness.peer('c2', []);
    for (const member of [history, peer]) member.retired(11, [record(1), record(2)]);
    history.retired(12, [record(3)]);
    await history.remove([idOf(1)]);
    for (const slot of [11, 12]) await store.repair({ slot, part: 0, records: Buffer.from('garbage') });
    expect([history.find(idOf(2)), history.find(idOf(3)), harness.gap.isOpen]).toEqual([undefined, undefined, true]);
    await advance(harness.clock, 2_000, 100);
    expect((await history.list({ states: [], queue: '' }, undefined, 10)).records).toEqual([record(2)]);
    expect([harness.gap.isOpen, store.jobCount, history.find(idOf(1))]).toEqual([false, 1, undefined]);
  });

  it('a broken transfer resumes from another member', async () => {
    const harness = new Harness();
    const jobs = [10, 20, 30, 40, 50];
    harness.peer('c2', jobs, { breaksAfter: 2, bytes: 400_000 });
    harness.peer('c3', jobs, { bytes: 400_000 });
    await harness.gap.open(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 200);
    expect([harness.ids, harness.store.jobCount]).toEqual([jobs.map(idOf), 5]);
    expect(harness.asked.map(([peer, { fromSlot, fromPart }]) => [peer, fromSlot, fromPart])).toEqual([
      ['c2', '0', 0],
      ['c3', '21', 1],
    ]);
  });

  it('is filled after a restart', async () => {
    const harness = new Harness();
    await harness.gap.open(100, 'c2');
    harness.gap.stop();
    harness.peer('c2', [7]);
    harness.history = harness.historyOf(harness.store);
    harness.gap = harness.newGap();
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect([harness.ids, harness.gap.isOpen]).toEqual([[idOf(7)], false]);
  });

  it('members that miss part of the range or are behind are skipped, and retried until one can serve it', async () => {
    const harness = new Harness();
    const lacking = harness.peer('c2', [10]);
    await lacking.history.skipTo(40, 'c1');
    const behind = harness.peer('c3', [10, 20, 30], { appliedSlot: 59 });
    await harness.gap.open(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 5_000, 100);
    expect([harness.ids, harness.gap.isOpen]).toEqual([[], true]);
    behind.appliedSlot = 60;
    await advance(harness.clock, 2_000, 100);
    expect([harness.ids, harness.gap.isOpen]).toEqual([[10, 20, 30].map(idOf), false]);
  });

  it('a member whose own gap is outside the requested range can serve it', async () => {
    const harness = new Harness();
    const lacking = harness.peer('c2', [10, 20]);
    await lacking.history.skipTo(40, 'c1');
    await harness.gap.open(21, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 100);
    expect([harness.ids, harness.gap.isOpen]).toEqual([[10, 20].map(idOf), false]);
  });

  it('a gap that widens during the fetch is filled to its new end', async () => {
    const harness = new Harness();
    harness.peer('c2', [10, 20, 30, 40, 50], { bytes: 400_000 });
    await harness.gap.open(25, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 5);
    await harness.gap.open(60, 'c2');
    harness.gap.startFilling();
    await advance(harness.clock, 3_000, 10);
    expect([harness.gap.isOpen, harness.store.jobCount]).toEqual([false, 5]);
    expect(harness.ids).toEqual([10, 20, 30, 40, 50].map(idOf));
  });

  it('a missing job is requested from peers only while the gap is open, and fails if no peer can answer', async () => {
    const harness = new Harness();
    const { history } = harness.peer('c3', [1]);
    await history.skipTo(60, 'c1');
    expect(await harness.gap.find(idOf(1))).toBeUndefined();
    expect(harness.asked).toEqual([]);
    await harness.gap.open(60, 'c2');
    expect((await harness.gap.find(idOf(1)))?.jobId).toBe(idOf(1));
    const error = await harness.gap.find(idOf(2)).catch(codeOf);
    expect(error).toBe('noLeader');
    harness.peer('c2', []);
    expect(await harness.gap.find(idOf(2))).toBeUndefined();
    await settled();
  });

  it('a peer reports whether its history is complete; a silent or unreachable peer counts as incomplete', async () => {
    const harness = new Harness();
    harness.peer('c2', [10]);
    const { history } = harness.peer('c3', [10]);
    expect(await Promise.all(['c2', 'c3', 'c4'].map((id) => harness.gap.isCompleteAt(id)))).toEqual([
      true,
      true,
      false,
    ]);
    await history.skipTo(40, 'c1');
    expect(await harness.gap.isCompleteAt('c3')).toBe(false);
    harness.fetch = async function* () {
      yield await new Promise<never>(() => undefined);
    };
    const answer = harness.gap.isCompleteAt('c2');
    await advance(harness.clock, 1_000, 100);
    expect(await answer).toBe(false);
  });
});

describe('serving history', () => {
  it('responses are bounded in size, hold at least one block, and include unwritten blocks', async () => {
    const harness = new Harness();
    const { history } = harness.peer('c2', [1, 2, 3], { bytes: 300_000 });
    await history.written();
    for (const slot of [4, 5]) history.retired(slot + 1, [record(slot, 300_000)]);
    const sizes: number[] = [];
    const read = (async () => {
      const query = { fromSlot: '0', throughSlot: '100' };
      for await (const { blocks } of harness.fetch('c2', query)) sizes.push(blocks.length);
    })();
    await advance(harness.clock, 100);
    await read;
    // The last response holds only the removals.
    expect(sizes).toEqual([1, 1, 1, 1, 1, 0]);
  });
});
