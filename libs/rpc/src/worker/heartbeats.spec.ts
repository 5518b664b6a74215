import { VirtualClock } from '@synod/testkit';
import type { WireHeartbeatRequestInput, WireHeartbeatResponse } from '@synod/wire';
import { CoordinatorAddresses } from './coordinators.js';
import { Heartbeats, heartbeatPaceMs, type HeartbeatStream } from './heartbeats.js';
import { workerLeaseMs } from './lease.js';

const LEADER = { round: '5', priority: 1, nodeId: 'c1' };

/** Fake coordinators that either answer or stay silent. */
class Coordinators {
  readonly clock = new VirtualClock();
  readonly sentAtMs: number[] = [];
  readonly opened: string[] = [];
  /** The cluster id in the last heartbeat. */
  clusterId: string | undefined;
  readonly heardAtMs: number[] = [];
  readonly stranded: string[] = [];
  /** The address of the coordinator that doesn't answer. */
  silent = '';
  shortestLeaseMs = Infinity;
  answers = true;
  answerDelayMs = 0;
  /** A stream that is used during a partition stays silent afterwards too, as it does while TCP backs off. */
  isPartitioned = false;
  refusesConnections = false;
  openStreams = 0;
  readonly logged: string[] = [];
  breakStream: () => void = () => undefined;
  answer: (response: WireHeartbeatResponse) => void = () => undefined;
  readonly heartbeats: Heartbeats;

  constructor(
    public wantedIntervalMs = 2_000,
    addresses = ['one', 'two'],
  ) {
    const coordinators = new CoordinatorAddresses();
    coordinators.set('options', addresses);
    this.heartbeats = new Heartbeats(
      { workerId: 'w1', incarnation: 1 },
      {
        clock: this.clock,
        timers: this.clock,
        coordinators,
        shortestLeaseMs: () => this.shortestLeaseMs,
        connect: (address) => {
          if (this.refusesConnections) throw new Error('refused');
          return { heartbeat: () => this.open(address), close: () => undefined };
        },
        onInterrupted: (_error, address) => this.logged.push(`interrupted at ${address}`),
        onResumed: () => this.logged.push('resumed'),
        onAcknowledged: (sentAtMs) => this.heardAtMs.push(sentAtMs),
        onStranded: (home, answering) => this.stranded.push(`at ${home}, ${answering} answers`),
      },
    );
    this.heartbeats.start({ clusterId: 'k', heartbeatIntervalMs: 1_000 }, 'one');
  }

  /** Advances the clock and returns the times of the heartbeats sent meanwhile. */
  sentWithin(durationMs: number): number[] {
    const before = this.sentAtMs.length;
    this.clock.advance(durationMs);
    return this.sentAtMs.slice(before);
  }

  private open(address: string): HeartbeatStream {
    this.opened.push(address);
    this.openStreams += 1;
    let isStalled = false;
    let onData = this.answer;
    return {
      on: (event: string, listener: (argument: never) => void) => {
        if (event === 'data') {
          onData = listener as typeof onData;
          this.answer = onData;
        }
        if (event === 'status') this.breakStream = listener as () => void;
      },
      write: ({ sequence, clusterId }: WireHeartbeatRequestInput) => {
        this.clusterId = clusterId;
        this.sentAtMs.push(this.clock.nowMs);
        const { wantedIntervalMs } = this;
        isStalled ||= this.isPartitioned;
        if (isStalled || !this.answers || address === this.silent) return;
        const answer = (): void => onData({ sequence: String(sequence), leader: LEADER, wantedIntervalMs });
        if (this.answerDelayMs === 0) answer();
        else this.clock.after(this.answerDelayMs, answer);
      },
      cancel: () => {
        this.openStreams -= 1;
      },
    };
  }
}

describe('heartbeats of a worker', () => {
  it('carry the id of the session’s cluster', () => {
    const coordinators = new Coordinators();
    expect(coordinators.clusterId).toBe('k');
    coordinators.heartbeats.start({ clusterId: 'later', heartbeatIntervalMs: 1_000 }, 'two');
    expect([coordinators.clusterId, coordinators.opened]).toEqual(['later', ['one', 'two']]);
  });

  it('keep the same object for the leader while its answers repeat its ballot', () => {
    const test = new Coordinators();
    const { leader } = test.heartbeats;
    test.answer({ sequence: '1', leader: { ...LEADER }, wantedIntervalMs: 0 });
    expect(test.heartbeats.leader).toBe(leader);
    test.answer({ sequence: '1', leader: { ...LEADER, round: '6' }, wantedIntervalMs: 0 });
    expect(test.heartbeats.leader?.round).toBe('6');
  });

  it('come as seldom as the coordinators want, and at the default interval if they have no preference', () => {
    const test = new Coordinators();
    expect(test.sentWithin(6_000)).toEqual([2_000, 4_000, 6_000]);
    test.wantedIntervalMs = 0;
    expect(test.sentWithin(4_000)).toEqual([8_000, 9_000, 10_000]);
  });

  it('come at the interval while something with a short lease is held, the first as soon as it is assigned', () => {
    const test = new Coordinators();
    test.clock.advance(3_300);
    test.shortestLeaseMs = 2_300;
    test.heartbeats.assigned();
    expect(test.sentAtMs).toEqual([0, 2_000, 3_300]);
    expect(test.sentWithin(3_000)).toEqual([4_300, 5_300, 6_300]);
    test.shortestLeaseMs = Infinity;
    expect(test.sentWithin(3_000)).toEqual([8_300]);
  });

  it('wait longer while every coordinator is slow, and no longer once the answers are quick again', () => {
    const test = new Coordinators(0);
    test.shortestLeaseMs = 0;
    test.answerDelayMs = 1_500;
    test.clock.advance(10_000);
    test.opened.length = 0;
    test.heardAtMs.length = 0;
    test.clock.advance(10_000);
    expect([test.opened, test.stranded, test.heardAtMs.length]).toEqual([[], [], 10]);
    test.answerDelayMs = 0;
    test.clock.advance(10_000);
    test.silent = 'one';
    test.clock.advance(1_600);
    expect(test.opened).toContain('two');
  });

  it('are not hurried by what has a lease of the usual length', () => {
    const test = new Coordinators();
    test.clock.advance(1_300);
    test.shortestLeaseMs = 9_300;
    test.heartbeats.assigned();
    expect(test.sentAtMs).toEqual([0]);
  });

  it('come at the interval while none is answered, until another coordinator is tried', () => {
    const test = new Coordinators();
    test.clock.advance(1_500);
    test.answers = false;
    expect(test.sentWithin(3_000)).toEqual([2_000, 3_000, 4_000]);
    expect(test.opened).toEqual(['one']);
    expect(test.sentWithin(1_000)).toEqual([5_000, 5_000]);
    expect(test.opened).toEqual(['one', 'two']);
  });

  it('leave a silent coordinator before the shortest lease is over', () => {
    const test = new Coordinators(0);
    test.shortestLeaseMs = workerLeaseMs(3_000);
    test.clock.advance(500);
    test.answers = false;
    test.clock.advance(1_200);
    expect(test.opened).toEqual(['one', 'two']);
    expect(test.clock.nowMs).toBeLessThan(workerLeaseMs(3_000));
  });

  it('report a stranded session once, when its coordinator stays silent and another answers; no lease lapses', () => {
    const test = new Coordinators(0);
    test.shortestLeaseMs = workerLeaseMs(3_000);
    test.silent = 'one';
    test.clock.advance(10_000);
    expect([test.opened, test.stranded]).toEqual([['one', 'two', 'one', 'two'], ['at one, two answers']]);
    const gapsMs = test.heardAtMs.slice(1).map((atMs, index) => atMs - (test.heardAtMs[index] ?? 0));
    expect(Math.max(...gapsMs)).toBeLessThan(workerLeaseMs(3_000));
  });

  it('return to the coordinator of the session when all were silent for a while', () => {
    const test = new Coordinators(0);
    test.isPartitioned = true;
    test.clock.advance(4_000);
    test.isPartitioned = false;
    test.clock.advance(10_000);
    expect([test.opened, test.stranded]).toEqual([['one', 'two', 'one'], []]);
  });

  it('return to it as well when their stream broke, and follow a session that has moved', () => {
    const test = new Coordinators(0);
    test.breakStream();
    test.clock.advance(2_000);
    expect(test.opened).toEqual(['one', 'two', 'one']);
    test.heartbeats.start({ clusterId: 'k', heartbeatIntervalMs: 1_000 }, 'two');
    test.clock.advance(2_000);
    expect([test.opened, test.stranded]).toEqual([['one', 'two', 'one', 'two'], []]);
  });

  it('go on at the next coordinator when their stream breaks, and end when they are stopped', () => {
    const test = new Coordinators();
    test.clock.advance(1_000);
    test.breakStream();
    test.clock.advance(100);
    expect(test.opened).toEqual(['one', 'two']);
    test.breakStream();
    test.clock.advance(200);
    expect(test.opened).toEqual(['one', 'two', 'one']);
    test.heartbeats.stop();
    expect(test.sentWithin(10_000)).toEqual([]);
  });

  it('P8: an answer covers the heartbeats before the one it answers, and none that was sent later', () => {
    const test = new Coordinators(0);
    test.answers = false;
    test.clock.advance(2_000);
    const answer = (sequence: number) => test.answer({ sequence: `${sequence}`, leader: LEADER, wantedIntervalMs: 0 });
    for (const sequence of [2, 1, 3]) answer(sequence);
    expect(test.heardAtMs).toEqual([0, 1_000, 2_000]);
  });

  it.each([
    ['round', { ...LEADER, round: '4', nodeId: 'c9' }],
    ['priority', { ...LEADER, priority: 0, nodeId: 'c9' }],
    ['node', { ...LEADER, nodeId: 'c0' }],
  ])('P8: an answer of a leader with a lower ballot (%s) is ignored', (_what, leader) => {
    const test = new Coordinators(0);
    test.answers = false;
    test.clock.advance(1_000);
    test.answer({ sequence: '2', leader, wantedIntervalMs: 0 });
    expect(test.heardAtMs).toEqual([0]);
  });

  it('accept a restored cluster although its ballots restart, and ignore lower ballots within it', () => {
    const test = new Coordinators(0);
    test.clock.advance(1_000);
    test.answers = false;
    test.heartbeats.start({ clusterId: 'restored', heartbeatIntervalMs: 1_000 }, 'two');
    expect(test.opened).toEqual(['one', 'two']);
    const answer = (sequence: number, round: string) =>
      test.answer({ sequence: `${sequence}`, leader: { ...LEADER, round }, wantedIntervalMs: 0 });
    answer(3, '1');
    expect(test.heardAtMs).toEqual([0, 1_000, 1_000]);
    test.clock.advance(1_000);
    answer(4, '0');
    expect(test.heardAtMs).toHaveLength(3);
  });
});

describe.each([[['one']], [['one', 'two', 'three']]])('a worker that is cut off from %j', (addresses) => {
  it.each([
    [0, 500],
    [workerLeaseMs(3_000), 600],
    [workerLeaseMs(10_000), 2_400],
    [workerLeaseMs(60_000), 3_000],
  ])('a lease of %i ms is renewed within %i ms after a partition of any length', (leaseMs, timeoutMs) => {
    const test = new Coordinators(0, addresses);
    test.shortestLeaseMs = leaseMs;
    for (let partitionMs = 1_000; partitionMs <= 60_000; partitionMs += 700) {
      test.isPartitioned = true;
      test.clock.advance(partitionMs);
      expect(test.openStreams).toBeLessThanOrEqual(addresses.length + 1);
      test.isPartitioned = false;
      test.heardAtMs.length = 0;
      test.clock.advance(timeoutMs);
      expect(test.heardAtMs).not.toEqual([]);
      expect(test.openStreams).toBe(1);
    }
  });

  it('an answer that misses the timeout still renews the lease', () => {
    const test = new Coordinators(0, addresses);
    test.shortestLeaseMs = 0;
    test.answerDelayMs = 6_000;
    test.clock.advance(9_000);
    expect([test.heardAtMs, test.openStreams]).toEqual([[0, 1_000, 2_000, 3_000], 1]);
  });

  it('stopping closes the streams that have timed out too', () => {
    const test = new Coordinators(0, addresses);
    test.isPartitioned = true;
    test.clock.advance(5_000);
    test.heartbeats.stop();
    expect(test.openStreams).toBe(0);
  });

  it('each outage is reported once for each coordinator, and once when it ends', () => {
    const test = new Coordinators(0, addresses);
    const expected = [...addresses.map((address) => `interrupted at ${address}`), 'resumed'].sort();
    for (let outage = 0; outage < 2; outage += 1) {
      test.refusesConnections = true;
      test.breakStream();
      test.clock.advance(60_000);
      test.refusesConnections = false;
      test.clock.advance(5_000);
      expect(test.logged.splice(0).sort()).toEqual(expected);
    }
  });
});

describe('heartbeat pace', () => {
  it.each([
    ['a coordinator that says nothing', 0, Infinity, 1_000],
    ['a small cluster', 1_000, Infinity, 1_000],
    ['a large one, and nothing held', 2_000, Infinity, 2_000],
    ['a large one, and a lease of the usual length', 2_000, workerLeaseMs(10_000), 2_000],
    ['a large one, and a lease that has just room for three', 2_000, 6_000, 2_000],
    ['a large one, and a lease that has not', 2_000, 5_999, 1_000],
    ['a large one, and something without a lease', 2_000, 0, 1_000],
    ['a large one, and the shortest lease that there is', 2_000, workerLeaseMs(3_000), 1_000],
  ])('%s', (_case, wantedMs, shortestLeaseMs, paceMs) => {
    expect(heartbeatPaceMs({ intervalMs: 1_000, wantedMs, shortestLeaseMs })).toBe(paceMs);
  });
});
