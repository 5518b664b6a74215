import { setImmediate as nextTurn } from 'node:timers/promises';
import { WorkerLease } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import type { WireAssignment, WireAttemptReportInput } from '@synod/wire';
import { AttemptRunner } from './runner.js';
import type { Handler } from '../handlers/context.js';
import { currentAttempt } from './attempt-scope.js';
import type { GuardedAttempt } from './safeguard.js';
import { StartQueue } from './start-queue.js';

/** A runner with a start queue on a virtual clock. The handler `hang` ignores its signal until the test ends it. */
class Bench {
  readonly clock = new VirtualClock();
  readonly lease = new WorkerLease();
  readonly reports: WireAttemptReportInput[] = [];
  /** The fencing tokens of the attempts whose handlers have started. */
  readonly started: string[] = [];
  readonly finishers: (() => void)[] = [];
  readonly hanging: (GuardedAttempt | undefined)[] = [];
  readonly queue: StartQueue;
  readonly runner: AttemptRunner;
  doubts = 0;
  private nextToken = 1;

  constructor(capacity: number) {
    const handlers: Record<string, Handler> = {
      quick: ({ fencingToken }) => void this.started.push(fencingToken),
      block: async ({ fencingToken }) => {
        this.started.push(fencingToken);
        await Promise.resolve();
        this.clock.advance(2_500);
      },
      hang: ({ fencingToken }) => {
        this.started.push(fencingToken);
        this.hanging.push(currentAttempt());
        return new Promise<void>((resolve) => this.finishers.push(resolve));
      },
    };
    this.queue = new StartQueue(capacity, {
      time: this.clock,
      mayStart: (attempt) => this.runner.mayStart(attempt),
      giveBack: (attempt, reason) => this.runner.giveBack(attempt, reason),
    });
    this.runner = new AttemptRunner(new Map(Object.entries(handlers)), {
      clock: this.clock,
      lease: this.lease,
      queue: this.queue,
      report: (_, report) => this.reports.push(report),
      onDoubt: () => (this.doubts += 1),
    });
    this.lease.helloSent(0);
    this.lease.welcomed();
    this.lease.heard(0, 0);
  }

  get ends() {
    return this.reports.filter(({ end }) => end);
  }

  assign(jobId: string, handler: string, spec: Partial<WireAssignment['spec']> = {}, prefetched = false): void {
    const fullSpec = { handler: { handler, payload: Buffer.alloc(0) }, lostAfterMs: 600_000, ...spec };
    const fencingToken = String(this.nextToken++);
    const journal: WireAssignment['journal'] = [];
    this.runner.assign({ jobId, attempt: 1, fencingToken, spec: fullSpec, journal, prefetched } as WireAssignment);
  }

  prefetch(jobId: string, handler: string, spec: Partial<WireAssignment['spec']> = {}): void {
    this.assign(jobId, handler, spec, true);
  }

  /** Lets the oldest hanging handler return, and runs the steps that follow, without a sweep. */
  async finishOne(): Promise<void> {
    this.finishers.shift()?.();
    await nextTurn();
    await nextTurn();
  }

  /** Lets time pass, sweeps, and runs the steps that are then due. */
  async pass(ms: number): Promise<void> {
    this.clock.advance(ms);
    this.runner.sweep();
    this.queue.sweep();
    await nextTurn();
  }

  /** Starts a handler for job `j1` that ignores its timeout beyond the grace period. */
  async startOverdue(): Promise<void> {
    this.assign('j1', 'hang', { startToCloseTimeoutMs: 100, killGraceMs: 100 });
    for (const ms of [0, 100, 100]) await this.pass(ms);
  }
}

describe('the start queue', () => {
  it('pauses after a handler that blocks, and counts the next timeout from the real start', async () => {
    const bench = new Bench(10);
    bench.assign('j1', 'block');
    bench.assign('j2', 'hang', { startToCloseTimeoutMs: 1_000, killGraceMs: 0 });
    await nextTurn();
    await nextTurn();
    expect([bench.started, bench.ends.length]).toEqual([['1'], 1]);
    for (const ms of [5, 900, 0]) await bench.pass(ms);
    expect([bench.started, bench.ends.length]).toEqual([['1', '2'], 1]);
  });

  it('starts quick handlers in one turn, but pauses before a handler that is not known to be quick', async () => {
    const bench = new Bench(10);
    for (const jobId of ['j1', 'j2', 'j3']) bench.assign(jobId, 'quick');
    bench.assign('j4', 'block');
    await nextTurn();
    expect(bench.started).toEqual(['1', '2', '3']);
    await bench.pass(5);
    expect(bench.started).toEqual(['1', '2', '3', '4']);
  });

  it('starts a handler that is known to be quick at once, until the handlers of one turn have taken too long', async () => {
    const bench = new Bench(10);
    bench.assign('j1', 'quick');
    await nextTurn();
    bench.assign('j2', 'quick');
    expect(bench.started).toEqual(['1', '2']);
    bench.clock.advance(50);
    bench.assign('j3', 'quick');
    await nextTurn();
    expect(bench.started).toEqual(['1', '2']);
    await bench.pass(5);
    expect(bench.started).toEqual(['1', '2', '3']);
  });

  it('waits for a heartbeat if most of the lease has passed, and for a new session if all of it has', async () => {
    const bench = new Bench(10);
    for (const jobId of ['j1', 'j2', 'j3']) bench.assign(jobId, 'block', { lostAfterMs: 4_000 });
    for (const ms of [0, 5, 5]) await bench.pass(ms);
    expect([bench.started, bench.doubts]).toEqual([['1'], 0]);
    bench.lease.heard(bench.clock.nowMs, bench.clock.nowMs);
    for (const ms of [0, 1_000, 5]) await bench.pass(ms);
    expect([bench.started, bench.doubts]).toEqual([['1', '2'], 1]);
  });

  it('never starts an attempt that was cancelled or stopped while it waited', async () => {
    const bench = new Bench(10);
    bench.assign('j1', 'quick');
    bench.assign('j2', 'quick');
    bench.runner.cancel({ fencingToken: '1' });
    bench.runner.endAll('stopped');
    bench.assign('j3', 'quick');
    await bench.pass(0);
    const givenBack = { startedAtMs: undefined, end: { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' } };
    expect(bench.ends).toMatchObject([{ end: { outcome: 'ATTEMPT_STATE_CANCELLED' } }, givenBack, givenBack]);
    expect(bench.started).toEqual([]);
  });

  it('leaves an overdue handler its slot until it returns', async () => {
    const bench = new Bench(1);
    await bench.startOverdue();
    expect(bench.ends).toMatchObject([{ end: { outcome: 'ATTEMPT_STATE_TIMED_OUT' } }]);
    bench.assign('j2', 'quick');
    await bench.pass(0);
    expect([bench.started, bench.queue.usableCapacity]).toEqual([['1'], 0]);
    bench.finishers[0]?.();
    await bench.pass(0);
    await bench.pass(0);
    expect([bench.started, bench.queue.usableCapacity]).toEqual([['1', '2'], 1]);
  });

  it('frees the slot of a handler when the grace period after its uncaught error is over', async () => {
    const bench = new Bench(1);
    bench.assign('j1', 'hang', { killGraceMs: 100 });
    await bench.pass(0);
    bench.hanging[0]?.failWithUncaught(new Error('in a timer'));
    bench.assign('j2', 'quick');
    await bench.pass(99);
    expect([bench.started, bench.ends]).toEqual([['1'], []]);
    await bench.pass(1);
    await bench.pass(0);
    expect([bench.started, bench.queue.usableCapacity]).toEqual([['1', '2'], 1]);
    expect(bench.ends[0]).toMatchObject({ end: { outcome: 'ATTEMPT_STATE_FAILED', message: 'in a timer' } });
  });

  it('frees the slot of an overdue handler too, a grace period after its uncaught error', async () => {
    const bench = new Bench(1);
    await bench.startOverdue();
    bench.runner.acknowledged('1');
    expect(bench.hanging[0]?.failWithUncaught(new Error('in a timer'))).toBe(false);
    await bench.pass(99);
    expect(bench.queue.usableCapacity).toBe(0);
    await bench.pass(1);
    expect([bench.queue.usableCapacity, bench.ends.length]).toEqual([1, 1]);
  });

  it('holds back the retry of an overdue handler while other jobs run, and gives it back ever later', async () => {
    const bench = new Bench(2);
    await bench.startOverdue();
    expect(bench.queue.usableCapacity).toBe(1);
    for (const waitMs of [1_000, 2_000, 4_000]) {
      bench.reports.length = 0;
      bench.assign('j1', 'hang');
      bench.assign('j2', 'quick');
      await bench.pass(0);
      await bench.pass(waitMs - 1);
      expect([bench.ends.map(({ jobId }) => jobId), bench.queue.usableCapacity]).toEqual([['j2'], 2]);
      await bench.pass(1);
      expect(bench.ends[1]).toMatchObject({ jobId: 'j1', startedAtMs: undefined, end: { errorType: 'notStarted' } });
    }
    expect(bench.started).toEqual(['1', '3', '5', '7']);
  });
});

describe('prefetched attempts', () => {
  const GIVEN_BACK = { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' };

  /** Returns a bench whose only slot is busy with `j1`, while `j2` waits. */
  async function fullBench(spec: Partial<WireAssignment['spec']> = {}): Promise<Bench> {
    const bench = new Bench(1);
    bench.assign('j1', 'hang');
    bench.prefetch('j2', 'hang', spec);
    await bench.pass(0);
    return bench;
  }

  it('each freed slot starts one prefetched attempt, in order, and its timeout counts from then', async () => {
    const bench = await fullBench({ startToCloseTimeoutMs: 200 });
    bench.prefetch('j3', 'hang');
    await bench.pass(300);
    expect(bench.started).toEqual(['1']);
    await bench.finishOne();
    await bench.pass(199);
    expect(bench.started).toEqual(['1', '2']);
    await bench.finishOne();
    expect(bench.started).toEqual(['1', '2', '3']);
    expect(bench.ends[1]).toMatchObject({ jobId: 'j2', end: { outcome: 'ATTEMPT_STATE_SUCCEEDED' } });
  });

  it('all prefetched attempts are given back when the oldest has waited 500 ms', async () => {
    const bench = await fullBench();
    await bench.pass(499);
    bench.prefetch('j3', 'hang');
    bench.assign('j4', 'hang');
    expect(bench.ends).toEqual([]);
    await bench.pass(1);
    expect(bench.ends).toMatchObject(['j2', 'j3'].map((jobId) => ({ jobId, end: GIVEN_BACK })));
    await bench.finishOne();
    expect(bench.started).toEqual(['1', '4']);
  });

  it('a prefetched attempt does not start after a long block of the event loop', async () => {
    const bench = await fullBench();
    bench.clock.advance(1_500);
    await bench.finishOne();
    expect(bench.started).toEqual(['1']);
    expect(bench.ends[1]).toMatchObject({ jobId: 'j2', end: GIVEN_BACK });
  });

  it.each([
    ['cancel', { outcome: 'ATTEMPT_STATE_CANCELLED' }],
    ['evict', GIVEN_BACK],
  ] as const)(
    'a request to %s a prefetched attempt ends it at once, and leaves later ones alone',
    async (verb, end) => {
      const bench = await fullBench();
      await bench.pass(400);
      bench.prefetch('j3', 'hang');
      bench.runner[verb]({ fencingToken: '2' });
      expect(bench.ends).toMatchObject([{ jobId: 'j2', end }]);
      await bench.pass(100);
      await bench.finishOne();
      expect(bench.started).toEqual(['1', '3']);
    },
  );

  it('a prefetched attempt whose lease is nearly over is given back instead of started', async () => {
    const bench = new Bench(1);
    await bench.pass(8_000);
    bench.prefetch('j1', 'quick', { lostAfterMs: 10_000 });
    for (const ms of [0, 500]) await bench.pass(ms);
    expect(bench.started).toEqual([]);
    expect(bench.ends).toMatchObject([{ end: GIVEN_BACK }]);
  });
});
