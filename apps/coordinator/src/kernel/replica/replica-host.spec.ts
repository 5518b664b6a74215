import { TypedError } from '@synod/base';
import type { Effect, Input, Replica } from '@synod/consensus';
import { StorageError } from '@synod/storage';
import type { LogStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { ballot, quiet, settled, stateOf, watched } from '../../testing/basics.spec-support.js';
import { ReplicaHost } from './replica-host.js';
import type { Leadership } from './replica-host.js';

type Script = (input: Input) => readonly Effect[];

/**
 * Creates the host that drives a Paxos replica. The replica is a fake, which returns the effects that `script` gives.
 */
function setUp(script: Script = () => []) {
  const clock = new VirtualClock();
  const inputs: Input[] = [];
  const calls: string[] = [];
  const leaderships: Leadership[] = [];
  const writes: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const died: string[] = [];
  const core = { script, tickIntervalMs: 50 };
  const replica = {
    step: (input: Input) => {
      inputs.push(input);
      return core.script(input);
    },
    status: () => ({}),
    get nextTickMs() {
      return clock.monotonicMs() + core.tickIntervalMs;
    },
  } as unknown as Replica;
  const damaged: number[] = [];
  const host = new ReplicaHost({
    log: {
      append: () => new Promise<void>((resolve, reject) => writes.push({ resolve, reject })),
      read: (from: number, through: number) => {
        if (damaged.includes(from)) throw new StorageError({ code: 'slotUnknown', slot: from }, 'damaged');
        return [{ slot: from, ballot: ballot(1), entry: { kind: 'noop' }, through }];
      },
    } as unknown as LogStore,
    clock,
    timers: clock,
    logger: quiet,
    health: () => ({ happy: true, reason: '' }),
    send: ({ header }) => calls.push(`send to ${header.to}`),
    snapshots: {
      fetch: (peer, aboveSlot) => calls.push(`fetch from ${peer} above ${String(aboveSlot)}`),
      install: (slot) => calls.push(`install ${String(slot)}`),
      discard: (slot) => calls.push(`discard ${String(slot)}`),
    },
    die: (reason, cause) => died.push(`${cause}: ${reason}`),
    listener: {
      applied: (slot) => calls.push(`applied ${String(slot)}`),
      refused: (ids, reason) => calls.push(`refused ${ids.join()} ${reason}`),
      leadershipChanged: (leadership) => leaderships.push(leadership),
      membersReported: (set) => calls.push(`heard of members ${set.version}`),
    },
  });
  const start = (): void => {
    host.start(replica, new Map([['c2', 'disk-2']]));
  };
  return { clock, host, start, core, inputs, calls, leaderships, writes, died, damaged };
}

const types = (inputs: readonly Input[]): string[] => inputs.map(({ type }) => type);
const reply = { type: 'apply', slot: 1, ballot: ballot(1), entry: { kind: 'noop' }, proposalIds: undefined } as const;

describe('replica host', () => {
  it('the first input of the core is a tick, and inputs before the start are dropped', async () => {
    const { host, start, inputs } = setUp();
    host.receive({} as never);
    host.propose([]);
    host.peerDisconnected('c2');
    expect(await stateOf(host.read())).toBe('NotLeading');
    expect(inputs).toEqual([]);
    start();
    start();
    host.receive({} as never);
    expect(types(inputs)).toEqual(['timerTick', 'message']);
  });

  describe('an input that both applies an entry and writes the next one', () => {
    function receiveAs(role: 'follower' | 'leader') {
      const test = setUp(() => [{ type: 'roleChanged', role, ballot: ballot(1), leader: 'c2', serving: false }]);
      test.start();
      test.core.script = () => [reply, { type: 'persist', token: 1, writes: [] }];
      test.host.receive({} as never);
      test.core.script = () => [{ type: 'installSnapshot', slot: 9 }];
      return test;
    }

    it('a follower starts the write first, and applies the entry without any further input', async () => {
      const { calls, writes } = receiveAs('follower');
      expect([writes.length, calls]).toEqual([1, []]);
      await settled();
      expect(calls).toEqual(['applied 1']);
    });

    it('a follower applies the entry once, before the effects of its next input', async () => {
      const { host, calls } = receiveAs('follower');
      host.receive({} as never);
      await settled();
      expect(calls).toEqual(['applied 1', 'install 9']);
    });

    it('a leader applies the entry at once, because its callers are waiting', () => {
      const { calls, writes } = receiveAs('leader');
      expect([writes.length, calls]).toEqual([1, ['applied 1']]);
    });
  });

  it('ticks come when the core wants them, and before an input that would find its time too old', () => {
    const { host, start, core, inputs, clock } = setUp();
    const ticks = () => inputs.flatMap((input) => (input.type === 'timerTick' ? [input.nowMs] : []));
    start();
    const startMs = clock.monotonicMs();
    core.tickIntervalMs = 30;
    clock.advance(79);
    expect(ticks()).toEqual([0, 50].map((ms) => startMs + ms));
    clock.advance(1);
    host.propose([]);
    expect(types(inputs.slice(-2))).toEqual(['timerTick', 'propose']);
    clock.advance(9);
    host.propose([]);
    expect(types(inputs.slice(-2))).toEqual(['propose', 'propose']);
    clock.advance(1);
    host.propose([]);
    expect(ticks()).toEqual([0, 50, 80, 90].map((ms) => startMs + ms));
  });

  it('effects are executed in order, and inputs that they cause wait for the end of the step', () => {
    const { host, start, core, calls, inputs } = setUp();
    start();
    core.script = ({ type }) => {
      calls.push(type);
      if (type !== 'propose') return [];
      return [
        reply,
        { type: 'loadEntries', token: 4, fromSlot: 7, throughSlot: 9, maxBytes: 1 },
        { type: 'send', message: { header: { to: 'c2' } } as never },
        { type: 'proposalsRefused', proposalIds: [3], reason: 'overloaded', leader: undefined },
      ];
    };
    host.propose([]);
    expect(calls).toEqual(['propose', 'applied 1', 'send to c2', 'refused 3 overloaded', 'entriesLoaded']);
    expect(inputs.at(-1)).toEqual({
      type: 'entriesLoaded',
      token: 4,
      entries: [{ slot: 7, entry: { kind: 'noop' } }],
    });
  });

  it('a write is reported to the core with its token when it is durable, and not before', async () => {
    const { host, start, core, inputs, writes } = setUp();
    start();
    core.script = ({ type }) => (type === 'propose' ? [{ type: 'persist', token: 11, writes: [] }] : []);
    host.propose([]);
    await settled();
    expect(types(inputs)).toEqual(['timerTick', 'propose']);
    writes[0]?.resolve();
    await settled();
    expect(inputs.at(-1)).toEqual({ type: 'storageDone', token: 11, ok: true });
  });

  it('a failed flush is reported to the core, and a fatal effect ends the process without another step', async () => {
    const { host, start, core, inputs, writes, died, clock } = setUp();
    start();
    core.script = ({ type }) => (type === 'propose' ? [{ type: 'persist', token: 1, writes: [] }] : []);
    host.propose([]);
    core.script = ({ type }) =>
      type === 'storageDone' ? [{ type: 'fatal', code: 'persistFailed', reason: 'persist 1 failed' }] : [];
    writes[0]?.reject(new Error('EIO'));
    await settled();
    expect(died).toEqual(['persistFailed: persist 1 failed']);
    const steps = inputs.length;
    clock.advance(1_000);
    host.receive({} as never);
    expect(inputs).toHaveLength(steps);
  });

  it('an invariant that does not hold ends the process at once: no later effect, no later input', () => {
    const { host, start, core, died, calls, clock, inputs } = setUp();
    start();
    core.script = () => {
      throw new Error('I5 each slot applied once');
    };
    host.propose([]);
    expect(died).toEqual(['invariantBroken: I5 each slot applied once']);
    clock.advance(100);
    expect([calls, inputs.length]).toEqual([[], 2]);
  });

  it('an entry from a newer version ends the process, and does not count as a broken invariant', () => {
    const { host, start, core, died } = setUp();
    start();
    core.script = () => {
      throw new TypedError({ code: 'featureLevelUnsupported' }, 'run a newer version');
    };
    host.propose([]);
    expect(died).toEqual(['programOutdated: run a newer version']);
  });

  it('reads are answered by their own id: ready, refused, or refused by the stop', async () => {
    const { host, start, core, inputs } = setUp();
    start();
    const ready = host.read();
    const refused = watched(host.read());
    const stopped = watched(host.read());
    const [first = 0, second = 0] = inputs.flatMap((input) => (input.type === 'read' ? [input.readId] : []));
    core.script = () => [
      { type: 'readsRefused', readIds: [second], leader: 'c2' },
      { type: 'readReady', readIds: [first, 999], appliedSlot: 8 },
    ];
    host.propose([]);
    expect(await ready).toBe(8);
    host.stop();
    await settled();
    expect([refused.state, stopped.state]).toEqual(['NotLeading', 'NotLeading']);
    expect(await stateOf(host.read())).toBe('NotLeading');
  });

  it('leadership changes are reported to the listener', () => {
    const { host, start, core, leaderships } = setUp();
    start();
    expect([host.serving, host.leadership]).toEqual([false, undefined]);
    core.script = () => [{ type: 'roleChanged', role: 'leader', ballot: ballot(2), leader: 'c1', serving: true }];
    host.propose([]);
    expect(host.serving).toBe(true);
    expect(leaderships).toEqual([{ role: 'leader', ballot: ballot(2), leader: 'c1', serving: true }]);
  });

  it('snapshot effects are executed, and their results become inputs', () => {
    const { host, start, core, calls, inputs } = setUp();
    start();
    core.script = ({ type }) =>
      type === 'propose'
        ? [
            { type: 'fetchSnapshot', peer: 'c2', aboveSlot: 7 },
            { type: 'installSnapshot', slot: 9 },
            { type: 'discardSnapshot', slot: 9 },
          ]
        : [];
    host.propose([]);
    expect(calls).toEqual(['fetch from c2 above 7', 'install 9', 'discard 9']);
    host.snapshotReceived(9);
    host.snapshotFailed('c2');
    host.snapshotInstalled(9);
    host.checkpointFlushed(9);
    host.trim(8);
    expect(inputs.slice(2)).toEqual([
      { type: 'snapshotReceived', slot: 9 },
      { type: 'snapshotFailed', peer: 'c2' },
      { type: 'snapshotInstalled', slot: 9 },
      { type: 'checkpointFlushed', slot: 9 },
      { type: 'trim', throughSlot: 8 },
    ]);
  });

  it('a damaged record that a peer asks for is named to the core, which fetches it again (P14)', () => {
    const { host, start, core, inputs, damaged } = setUp();
    start();
    damaged.push(7);
    core.script = ({ type }) =>
      type === 'propose' ? [{ type: 'loadEntries', token: 4, fromSlot: 7, throughSlot: 9, maxBytes: 1 }] : [];
    host.propose([]);
    expect(inputs.at(-1)).toEqual({ type: 'entriesLoaded', token: 4, entries: [], damagedSlot: 7 });
  });

  it('a leadership transfer is answered by its own id, and refused before the start and on stop', async () => {
    const { host, start, core, inputs } = setUp();
    expect(await host.transferLeadership('c2')).toBe('notLeader');
    start();
    const first = host.transferLeadership('c2');
    const second = host.transferLeadership(undefined);
    const asked = inputs.filter((input) => input.type === 'transferLeadership');
    expect(asked.map(({ to }) => to)).toEqual(['c2', undefined]);
    core.script = () => [{ type: 'transferEnded', transferId: asked[0]?.transferId ?? 0, outcome: 'transferred' }];
    host.propose([]);
    expect(await first).toBe('transferred');
    host.stop();
    expect(await second).toBe('notLeader');
  });

  it('storage ids of peers come from the disk and from first contact (I10)', () => {
    const { host, start, core } = setUp();
    start();
    const peer = { kind: 'peer', nodeId: 'c3', storageId: 'disk-3' } as const;
    core.script = () => [{ type: 'persist', token: 1, writes: [peer] }];
    expect(['c2', 'c3'].map((id) => host.storageIdOf(id))).toEqual(['disk-2', undefined]);
    host.propose([]);
    expect(host.storageIdOf('c3')).toBe('disk-3');
  });
});
