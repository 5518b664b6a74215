import { AsyncLocalStorage } from 'node:async_hooks';
import { ReportOutbox, WorkerLease, workerLeaseMs } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { STOPPED_HANDLERS_MAX } from '@synod/wire';
import type { WireAssignment, WireAttemptReportInput } from '@synod/wire';
import type { Handler, HandlerContext } from '../handlers/context.js';
import { AttemptRunner } from './runner.js';
import { StoppedHandlers } from './stopped-handlers.js';

function assignment(token: number, spec: Partial<WireAssignment['spec']> = {}): WireAssignment {
  const handler = { handler: 'work', payload: Buffer.alloc(0) };
  const defaults = { handler, lostAfterMs: 3_000, startToCloseTimeoutMs: 0, mode: 'EXECUTION_MODE_ONE_LIVE_HOLDER' };
  return {
    jobId: `j${token}`,
    attempt: 1,
    fencingToken: String(token),
    spec: { ...defaults, ...spec },
    journal: [] as WireAssignment['journal'],
  } as WireAssignment;
}

/** A runner on a virtual clock, whose handlers finish when the test decides. */
class Bench {
  readonly clock = new VirtualClock();
  readonly lease = new WorkerLease();
  readonly reports: WireAttemptReportInput[] = [];
  readonly outbox = new ReportOutbox((fencingToken) => this.runner.acknowledged(fencingToken));
  readonly running = new Map<
    string,
    { context: HandlerContext; finish: (result?: unknown) => void; fail: (error?: Error) => void }
  >();
  readonly stoppedHandlers = new StoppedHandlers();
  readonly runner: AttemptRunner;
  doubts = 0;

  constructor() {
    const work: Handler = (context) =>
      new Promise((resolve, reject) => {
        const fail = (error = new Error('gave up')) => reject(error);
        this.running.set(context.jobId, { context, finish: resolve, fail });
      });
    this.runner = new AttemptRunner(new Map([['work', work]]), {
      clock: this.clock,
      lease: this.lease,
      stoppedHandlers: this.stoppedHandlers,
      report: (fencingToken, report) => {
        this.reports.push(report);
        this.outbox.add(fencingToken, report);
      },
      onDoubt: () => {
        this.doubts += 1;
      },
    });
    this.welcome();
  }

  /** Simulates the start of a session. */
  welcome(): void {
    const nowMs = this.clock.monotonicMs();
    this.lease.helloSent(nowMs);
    if (nowMs === 0) this.lease.heard(nowMs, nowMs);
    this.lease.welcomed();
    this.runner.welcomed();
  }

  pass(ms: number): void {
    this.clock.advance(ms);
    this.runner.sweep();
  }

  /** Simulates a heartbeat that is sent now and acknowledged. */
  beat(): void {
    const nowMs = this.clock.monotonicMs();
    this.lease.heard(nowMs, nowMs);
  }

  /** Simulates a coordinator that acknowledges all reports. */
  acknowledge(): void {
    this.outbox.acknowledged(this.outbox.next()?.sequence ?? 0);
  }

  async settled(): Promise<void> {
    for (let turn = 0; turn < 5; turn += 1) await Promise.resolve();
  }

  ends(): (string | undefined)[] {
    return this.reports.flatMap(({ end }) => (end ? [end.outcome as string] : []));
  }
}

describe('attempts of a worker', () => {
  it('a recall reports the start of a running prefetched attempt without waiting for a sweep', () => {
    const bench = new Bench();
    bench.runner.assign({ ...assignment(1), prefetched: true, recallable: true });
    bench.runner.recall('recalled');
    expect(bench.reports).toMatchObject([{ jobId: 'j1', startedAtMs: bench.clock.wallMs() }]);
    expect(bench.ends()).toEqual([]);
  });

  it('what ends before a sweep is reported once; what goes on has its start reported', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.runner.assign(assignment(2));
    bench.running.get('j1')?.finish();
    await bench.settled();
    bench.pass(100);
    bench.pass(100);
    expect(bench.reports.map(({ jobId, end }) => [jobId, end?.outcome])).toEqual([
      ['j1', 'ATTEMPT_STATE_SUCCEEDED'],
      ['j2', undefined],
    ]);
  });

  it('is held until the end is acknowledged, not only the start', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.pass(100);
    bench.acknowledge();
    expect(bench.runner.refs()).toEqual([{ jobId: 'j1', attempt: 1, fencingToken: '1' }]);
    bench.running.get('j1')?.finish();
    await bench.settled();
    expect(bench.runner.isEmpty).toBe(false);
    bench.acknowledge();
    expect(bench.runner.isEmpty).toBe(true);
  });

  it('leaves the stack of what its handler threw, and no other property of it, on its stderr', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.running.get('j1')?.context.log('trying');
    class MailError extends Error {
      override name = 'MailError';
      readonly headers = 'Bearer hunter2';
    }
    bench.running.get('j1')?.fail(new MailError('refused', { cause: new TypeError('no socket') }));
    await bench.settled();
    const end = bench.reports.at(-1)?.end;
    const stack = Buffer.from(end?.stderrTail as Uint8Array).toString();
    expect(end).toMatchObject({ errorType: 'MailError', message: 'refused' });
    expect(stack).toMatch(/^MailError: refused\n +at .*runner\.spec[^]*\ncaused by TypeError: no socket\n +at [^]*\n$/);
    expect(stack).not.toContain('Bearer hunter2');
    const reading = bench.runner.logOf('j1', 1)?.readingFrom(0);
    expect(Buffer.from(reading?.next(1_000)?.data as Uint8Array).toString()).toBe('trying\n');
    expect(reading?.next(10_000)).toMatchObject({ stream: 'LOG_STREAM_STDERR', position: 0, data: end?.stderrTail });
    expect(reading?.next(10_000)).toBeUndefined();
  });

  it('when the lease lapses its signal aborts, and whatever the handler returns counts as lost', async () => {
    const bench = new Bench();
    bench.beat();
    bench.runner.assign(assignment(1));
    const running = bench.running.get('j1');
    const { signal } = running!.context;
    bench.pass(workerLeaseMs(3_000) - 1);
    expect(signal.aborted).toBe(false);
    bench.pass(1);
    expect(signal.aborted).toBe(true);
    // The handler is still running. Reporting the attempt as lost would let the job start elsewhere at the same time,
    // so the runner reports nothing yet.
    bench.pass(60_000);
    expect(bench.ends()).toEqual([]);
    running?.finish('too late');
    await bench.settled();
    expect(bench.ends()).toEqual(['ATTEMPT_STATE_LOST']);
  });

  it('acknowledged heartbeats keep the lease, and an attempt that is left alone has none', () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.runner.assign(assignment(2, { mode: 'EXECUTION_MODE_AT_LEAST_ONCE' }));
    for (let second = 0; second < 10; second += 1) {
      bench.beat();
      bench.pass(1_000);
    }
    expect(bench.running.get('j1')?.context.signal.aborted).toBe(false);
    bench.pass(100_000);
    expect(bench.running.get('j1')?.context.signal.aborted).toBe(true);
    expect(bench.running.get('j2')?.context.signal.aborted).toBe(false);
  });

  it('a timed-out attempt is aborted, and reported after its grace period even if the handler ignores the signal', () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1, { startToCloseTimeoutMs: 500, killGraceMs: 200 }));
    bench.beat();
    bench.pass(499);
    expect(bench.running.get('j1')?.context.signal.aborted).toBe(false);
    bench.pass(1);
    expect(bench.running.get('j1')?.context.signal.aborted).toBe(true);
    bench.pass(199);
    expect(bench.ends()).toEqual([]);
    bench.pass(1);
    expect(bench.ends()).toEqual(['ATTEMPT_STATE_TIMED_OUT']);
  });

  it('a cancelled attempt is reported as cancelled if the handler gave up, and as succeeded if it returned', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.runner.assign(assignment(2));
    for (const ref of bench.runner.refs()) bench.runner.cancel(ref);
    bench.running.get('j1')?.fail();
    bench.running.get('j2')?.finish();
    await bench.settled();
    expect(bench.ends()).toEqual(['ATTEMPT_STATE_CANCELLED', 'ATTEMPT_STATE_SUCCEEDED']);
  });

  it('the signal of a failed attempt aborts, and the signal of a successful attempt does not', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    bench.runner.assign(assignment(2));
    const signals = [...bench.running.values()].map(({ context }) => context.signal);
    bench.running.get('j1')?.fail();
    bench.running.get('j2')?.finish();
    await bench.settled();
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
    expect(bench.ends()).toEqual(['ATTEMPT_STATE_FAILED', 'ATTEMPT_STATE_SUCCEEDED']);
  });

  it('what a handler enters into an AsyncLocalStorage does not reach the next handler', () => {
    const tenant = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    const work: Handler = ({ jobId }) => {
      seen.push(tenant.getStore());
      tenant.enterWith(jobId);
    };
    const runner = new AttemptRunner(new Map([['work', work]]), {
      clock: new VirtualClock(),
      lease: { isSure: () => true, hasLapsed: () => false },
      report: () => undefined,
      onDoubt: () => undefined,
    });
    runner.assign(assignment(1));
    runner.assign(assignment(2));
    expect(seen).toEqual([undefined, undefined]);
  });

  it('an outdated attempt is stopped, and is not reported', async () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1));
    const running = bench.running.get('j1');
    bench.runner.dropOutdated({ jobId: 'j1', attempt: 1, fencingToken: '1' });
    expect(running?.context.signal.aborted).toBe(true);
    running?.fail();
    await bench.settled();
    expect(bench.ends()).toEqual([]);
    expect(bench.runner.isEmpty).toBe(true);
  });

  it('an assignment delayed past the lease is not started until a new session resends it', () => {
    const bench = new Bench();
    bench.clock.advance(2_500);
    bench.beat();
    bench.runner.assign(assignment(1));
    bench.runner.assign(assignment(2, { lostAfterMs: 60_000 }));
    expect([bench.running.size, bench.doubts]).toEqual([0, 1]);
    // In the new session, the cluster resends only the assignments that are still current.
    bench.welcome();
    bench.runner.assign(assignment(2, { lostAfterMs: 60_000 }));
    expect([...bench.running.keys()]).toEqual(['j2']);
  });

  it('an attempt that may run beside another is started even without a valid lease', () => {
    const bench = new Bench();
    bench.clock.advance(2_500);
    bench.runner.assign(assignment(1, { mode: 'EXECUTION_MODE_AT_LEAST_ONCE' }));
    bench.pass(60_000);
    expect(bench.running.get('j1')?.context.signal.aborted).toBe(false);
    expect(bench.doubts).toBe(0);
  });
});

it.each<[string, string, (bench: Bench) => void]>([
  ['a shutdown', 'stopped', ({ runner }) => runner.endAll('stopped')],
  ['a drain', 'stopped', ({ runner }) => runner.evict(assignment(1))],
  ['a newer attempt', 'outdated', ({ runner }) => runner.dropOutdated(assignment(1))],
  ['a long silence', 'leaseLapsed', (bench) => bench.pass(3_000)],
])("after %s, the signal's reason has the code %s", (_cause, code, stop) => {
  const bench = new Bench();
  bench.runner.assign(assignment(1));
  stop(bench);
  expect(bench.running.get('j1')?.context.signal.reason).toMatchObject({ name: 'AbortError', code });
});

describe('handlers that ignore their signals', () => {
  it('a handler is listed as soon as its attempt may have been declared lost, whatever kind of job it has', () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1, { killGraceMs: 60_000 }));
    bench.pass(3_000);
    bench.pass(100);
    expect(bench.stoppedHandlers.current()).toEqual([{ jobId: 'j1', attempt: 1, steps: [] }]);
  });

  describe('with a full list of stopped handlers', () => {
    const lastToken = STOPPED_HANDLERS_MAX + 1;
    const listedJobIds = (bench: Bench) => bench.stoppedHandlers.current().map(({ jobId }) => jobId);

    /** Cancels one handler more than the list holds, and lets their grace period pass. */
    function overflowingBench(): Bench {
      const bench = new Bench();
      for (let token = 1; token <= lastToken; token += 1) {
        bench.runner.assign(assignment(token, { killGraceMs: 100 }));
        bench.runner.cancel({ fencingToken: String(token) });
      }
      bench.pass(100);
      return bench;
    }

    it('a further attempt is reported only when a listed handler has returned', async () => {
      const bench = overflowingBench();
      expect(bench.ends()).toHaveLength(STOPPED_HANDLERS_MAX);
      expect(listedJobIds(bench)).toContain('j1');

      bench.running.get('j2')?.finish();
      await new Promise(setImmediate);
      expect(listedJobIds(bench)).not.toContain('j2');
      bench.pass(100);
      expect(bench.ends()).toHaveLength(lastToken);
      expect(listedJobIds(bench)).toEqual(expect.arrayContaining(['j1', `j${lastToken}`]));
    });

    it('the oldest handler gives up its place once the cluster no longer waits for it', () => {
      const bench = overflowingBench();
      bench.pass(5 * 60_000);
      expect(bench.ends()).toHaveLength(STOPPED_HANDLERS_MAX);
      bench.pass(60_000);
      expect(bench.ends()).toHaveLength(lastToken);
      expect(listedJobIds(bench)).not.toContain('j1');
    });

    it('a forced cancellation is reported at once, and drops no listed handler', () => {
      const bench = overflowingBench();
      bench.runner.cancel({ fencingToken: String(lastToken) }, { force: true });
      bench.pass(100);
      expect(bench.ends()).toHaveLength(lastToken);
      expect(listedJobIds(bench)).toContain('j1');
    });
  });

  it('an evicted attempt is reported without its handler once its job is cancelled, and the handler stays listed', () => {
    const bench = new Bench();
    bench.runner.assign(assignment(1, { killGraceMs: 100 }));
    bench.runner.evict({ fencingToken: '1' });
    bench.pass(100);
    expect(bench.ends()).toEqual([]);
    bench.runner.cancel({ fencingToken: '1' });
    expect(bench.ends()).toEqual(['ATTEMPT_STATE_LOST']);
    expect(bench.stoppedHandlers.current()).toHaveLength(1);
  });
});
