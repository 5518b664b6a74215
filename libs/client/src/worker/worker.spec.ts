import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import { rpcError } from '@synod/rpc';
import { STEPPED_TIME } from '@synod/testkit';
import type {
  WireAssignmentInput,
  WireAttemptReport,
  WireHello,
  WireSessionRequest,
  WireSessionResponseInput,
} from '@synod/wire';
import { FakeCoordinator, Signal, type Duplex, type FakeBehaviour } from '../fake-coordinator.spec-support.js';
import type { Handler, HandlerContext } from './handlers/context.js';
import { currentAttempt } from './core/attempt-scope.js';
import { SynodWorker, type SynodWorkerOptions } from './worker.js';

jest.useFakeTimers(STEPPED_TIME);

type SessionOf = Duplex<WireSessionRequest, WireSessionResponseInput>;

/** One session as the coordinator sees it. */
interface Seen {
  readonly hello: WireHello;
  readonly stream: SessionOf;
  readonly from: FakeCoordinator;
}

const fakes: FakeCoordinator[] = [];
const workers: SynodWorker[] = [];

let emitWarning: jest.SpyInstance;

beforeEach(() => {
  emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
});

afterEach(async () => {
  await Promise.all(workers.splice(0).map((worker) => worker.stop({ graceMs: 0 })));
  await Promise.all(fakes.splice(0).map((fake) => fake.kill()));
  emitWarning.mockRestore();
});

const WELCOME = {
  welcome: { clusterId: 'k', coordinatorId: 'c1', heartbeatIntervalMs: 1_000, outdated: [] },
};

function assignment(token: number, more: WireAssignmentInput['spec'] = {}): WireAssignmentInput {
  const spec = { handler: { handler: 'echo', payload: Buffer.from(`p${token}`) }, lostAfterMs: 10_000, ...more };
  return { jobId: `j${token}`, attempt: 1, fencingToken: String(token), spec, triesLeft: 1, journalVersion: 4 };
}

/**
 * A fake coordinator that accepts sessions and exposes them and their reports to the test. `acknowledges` controls
 * whether it acknowledges reports.
 */
class Bench {
  readonly sessions: Seen[] = [];
  readonly reports: WireAttemptReport[] = [];
  /** Draining, Ready and the outcomes of attempts, in the order of their arrival. */
  readonly events: string[] = [];
  /** The capacities that the worker has sent in Resize messages. */
  readonly capacities: number[] = [];
  readonly goodbye = new Signal();
  acknowledges = true;
  private waiting: { done: () => boolean; resolve: () => void }[] = [];

  readonly behaviour: FakeBehaviour = {
    session: (stream, from) => {
      stream.on('data', ({ hello, reports, goodbye, draining, ready, resize }) => {
        if (resize) this.capacities.push(resize.capacity);
        if (draining || ready) this.events.push(draining ? 'draining' : 'ready');
        if (hello) {
          this.sessions.push({ hello, stream, from });
          stream.write(WELCOME);
        }
        if (reports) {
          this.reports.push(...reports.reports);
          this.events.push(...reports.reports.flatMap(({ end }) => end?.outcome ?? []));
          if (this.acknowledges) stream.write({ reportsAcknowledged: { sequences: [reports.sequence] } });
        }
        if (goodbye) {
          this.goodbye.resolve();
          stream.end();
        }
        this.checkWaiters();
      });
      stream.on('end', () => stream.end());
    },
  };

  checkWaiters(): void {
    this.waiting = this.waiting.filter(({ done, resolve }) => !done() || void resolve());
  }

  until(done: () => boolean): Promise<void> {
    if (done()) return Promise.resolve();
    return new Promise((resolve) => this.waiting.push({ done, resolve }));
  }

  async session(number: number): Promise<Seen> {
    await this.until(() => this.sessions.length >= number);
    return this.sessions[number - 1]!;
  }

  assign(session: Seen, ...assignments: WireAssignmentInput[]): void {
    session.stream.write({ assignments: { assignments } });
  }
}

async function start(
  bench: Bench,
  handler: Handler,
  coordinators = 1,
  behaviour: FakeBehaviour = {},
  capacity = 10,
  options: Partial<SynodWorkerOptions> = {},
): Promise<SynodWorker> {
  const started = await Promise.all(
    Array.from({ length: coordinators }, (_, i) =>
      new FakeCoordinator(`c${i + 1}`, { ...bench.behaviour, ...behaviour }).start(),
    ),
  );
  fakes.push(...started);
  const worker = new SynodWorker({
    addresses: started.map((fake) => fake.address),
    workerId: 'w1',
    capacity,
    // The standby thread runs on real time. On a busy machine, it could open sessions that these tests don't expect.
    maxBlockedMs: 0,
    handlers: { echo: handler },
    ...options,
  });
  workers.push(worker);
  await worker.start();
  return worker;
}

describe('worker', () => {
  it('sends each published value in the message of the next step, start or wait', async () => {
    const bench = new Bench();
    await start(bench, async ({ publish, step, start: startCall, select }) => {
      for (const name of ['pack', 'ship']) {
        publish?.(name);
        await step?.(name, () => undefined);
      }
      publish?.('billing');
      await Promise.all(['bill', 'mail'].map(async (name) => startCall?.(name, { handler: { handler: 'echo' } })));
      publish?.('waiting');
      await select?.('paid', { signals: ['paid'] });
    });
    const session = await bench.session(1);
    const messages: string[][] = [];
    session.stream.on('data', ({ journalWrites }) => {
      if (!journalWrites) return;
      const { writes } = journalWrites;
      messages.push(writes.map(({ name, publish }) => publish?.value ?? name));
      const answers = writes.map(({ sequence }) => ({ sequence, outcome: 'JOURNAL_OUTCOME_ACCEPTED' as const }));
      session.stream.write({ journalAnswers: { answers } });
    });
    bench.assign(session, { ...assignment(1), journalScope: 'scope', journalVersion: 3 });
    await bench.until(() => bench.reports.some(({ end }) => end?.suspendedOn === 'paid'));
    expect(messages).toEqual([
      ['"pack"', 'pack'],
      ['"ship"', 'ship'],
      ['"billing"', 'bill', 'mail'],
      ['"waiting"', 'paid'],
    ]);
  });

  it('registers, runs its assignments, and reports start and end together', async () => {
    const bench = new Bench();
    await start(bench, (context) => context.payload);
    const session = await bench.session(1);
    expect(session.hello).toMatchObject({
      workerId: 'w1',
      capacity: 10,
      runsExec: false,
      handlers: ['echo'],
      held: [],
    });
    bench.assign(session, assignment(1), assignment(2));
    await bench.until(() => bench.reports.length === 2);
    expect(bench.reports).toMatchObject([
      { jobId: 'j1', fencingToken: '1', end: { outcome: 'ATTEMPT_STATE_SUCCEEDED', result: Buffer.from('p1') } },
      { jobId: 'j2', fencingToken: '2', end: { outcome: 'ATTEMPT_STATE_SUCCEEDED', result: Buffer.from('p2') } },
    ]);
    expect(bench.reports[0]?.startedAtMs).toBeDefined();
  });

  it('a handler that throws, is unknown or returns too much fails the attempt with a reason', async () => {
    const bench = new Bench();
    await start(bench, async ({ jobId }) => {
      if (jobId === 'j1') throw new Error('no luck');
      return 'x'.repeat(64 * 1024 + 1);
    });
    const unknown = { handler: { handler: 'nobody' } };
    bench.assign(await bench.session(1), assignment(1), assignment(2), assignment(3, unknown));
    await bench.until(() => bench.reports.length === 3);
    const byJob = new Map(bench.reports.map((report) => [report.jobId, report.end]));
    for (const jobId of ['j1', 'j2', 'j3']) expect(byJob.get(jobId)?.outcome).toBe('ATTEMPT_STATE_FAILED');
    expect(byJob.get('j1')?.message).toBe('no luck');
  });

  it('a token that is not above all seen before is a repetition and runs nothing', async () => {
    const bench = new Bench();
    const ran: string[] = [];
    await start(bench, ({ fencingToken }) => void ran.push(fencingToken));
    bench.assign(await bench.session(1), assignment(9), assignment(10), assignment(9), assignment(10), assignment(11));
    await bench.until(() => bench.reports.some((report) => report.fencingToken === '11'));
    expect(ran).toEqual(['9', '10', '11']);
  });

  it('reports a token beyond 2^53 exactly', async () => {
    const bench = new Bench();
    await start(bench, () => undefined);
    const fencingToken = '9007199254740993';
    bench.assign(await bench.session(1), { ...assignment(1), fencingToken });
    await bench.until(() => bench.reports.length === 1);
    expect(bench.reports).toMatchObject([{ fencingToken }]);
  });

  it('repeats unacknowledged reports and lists its held attempts in a session with another coordinator', async () => {
    const bench = new Bench();
    bench.acknowledges = false;
    const release = new Signal<string>();
    await start(bench, ({ jobId }) => (jobId === 'j1' ? 'done' : release.happened), 2);
    const first = await bench.session(1);
    bench.assign(first, assignment(1), assignment(2));
    await bench.until(() => bench.reports.some((report) => report.jobId === 'j1' && report.end));
    bench.acknowledges = true;
    bench.reports.length = 0;
    await first.from.kill();
    const second = await bench.session(2);
    expect(second.hello.incarnation).toBe(first.hello.incarnation);
    expect(second.hello.held.map((ref) => ref.fencingToken)).toEqual(['1', '2']);
    await bench.until(() => bench.reports.some((report) => report.jobId === 'j1' && report.end));
    release.resolve('late');
    await bench.until(() => bench.reports.some((report) => report.jobId === 'j2' && report.end));
    expect(bench.reports.find((report) => report.end && report.jobId === 'j2')?.end?.outcome).toBe(
      'ATTEMPT_STATE_SUCCEEDED',
    );
  });

  it('a cancellation aborts the signal, and the attempt is reported as cancelled', async () => {
    const bench = new Bench();
    const started = new Signal();
    await start(bench, (context: HandlerContext) => {
      started.resolve();
      return new Promise((_resolve, reject) =>
        context.signal.addEventListener('abort', () => reject(new Error('stopped'))),
      );
    });
    const session = await bench.session(1);
    bench.assign(session, assignment(1));
    await started.happened;
    session.stream.write({ cancellations: { attempts: [{ jobId: 'j1', attempt: 1, fencingToken: '1' }] } });
    await bench.until(() => bench.reports.some((report) => report.end));
    expect(bench.reports.find((report) => report.end)?.end?.outcome).toBe('ATTEMPT_STATE_CANCELLED');
  });

  it('an eviction aborts the signal, and the attempt is reported as lost: it runs elsewhere', async () => {
    const bench = new Bench();
    const started = new Signal();
    await start(bench, (context: HandlerContext) => {
      started.resolve();
      return new Promise((_resolve, reject) =>
        context.signal.addEventListener('abort', () => reject(new Error('stopped'))),
      );
    });
    const session = await bench.session(1);
    bench.assign(session, assignment(1));
    await started.happened;
    session.stream.write({ evictions: { attempts: [{ jobId: 'j1', attempt: 1, fencingToken: '1' }] } });
    await bench.until(() => bench.reports.some((report) => report.end));
    expect(bench.reports.find((report) => report.end)?.end?.outcome).toBe('ATTEMPT_STATE_LOST');
  });

  it('a newer incarnation of its id ends it', async () => {
    const bench = new Bench();
    const worker = new SynodWorker({ addresses: ['127.0.0.1:1'], capacity: 1, handlers: { echo: () => undefined } });
    await worker.stop();
    const outdated = start(bench, () => undefined, 1, {
      session() {
        throw rpcError('FAILED_PRECONDITION', 'INCARNATION_OUTDATED', 'a newer one is there');
      },
    });
    await expect(outdated).rejects.toMatchObject({ code: 'incarnationOutdated' });
  });

  it('stop drains: it serves no handler any more, reports its results and sends Goodbye', async () => {
    const bench = new Bench();
    const release = new Signal<string>();
    const started = new Signal();
    const worker = await start(bench, () => {
      started.resolve();
      return release.happened;
    });
    bench.assign(await bench.session(1), assignment(1));
    await started.happened;
    const stopping = worker.stop();
    const draining = await bench.session(2);
    expect(draining.hello).toMatchObject({ handlers: [], held: [{ fencingToken: '1' }] });
    release.resolve('last');
    await bench.goodbye.happened;
    await stopping;
    expect(bench.reports.some((report) => report.end?.outcome === 'ATTEMPT_STATE_SUCCEEDED')).toBe(true);
  });

  it('a second stop with a shorter grace period takes effect, and the loss is logged and does not count', async () => {
    const bench = new Bench();
    const started = new Signal();
    const worker = await start(bench, ({ signal }) => {
      started.resolve();
      return new Promise((resolve) => signal.addEventListener('abort', resolve));
    });
    bench.assign(await bench.session(1), assignment(21));
    await started.happened;
    const stopping = worker.stop({ graceMs: 3_600_000 });
    await bench.session(2);
    await Promise.all([worker.stop({ graceMs: 0 }), stopping]);
    expect(bench.events.slice(0, 2)).toEqual(['draining', 'ATTEMPT_STATE_LOST']);
    expect(emitWarning.mock.calls).toEqual([
      [
        expect.stringMatching(/job j21 .* lost: the worker stopped/),
        { type: 'SynodWarning', code: 'SYNOD_ATTEMPT_LOST' },
      ],
    ]);
  });

  it('a handler whose subprocess was killed together with the worker loses its attempt instead of failing', async () => {
    const bench = new Bench();
    const worker = await start(bench, () => {
      process.nextTick(() => void worker.stop());
      throw Object.assign(new Error('Command failed'), { signal: null, status: 1 });
    });
    bench.assign(await bench.session(1), assignment(1));
    await worker.stopped;
    expect(bench.events.slice(0, 2)).toEqual(['draining', 'ATTEMPT_STATE_LOST']);
  });

  it('a failure is reported only after the subprocesses of its attempt have exited', async () => {
    const bench = new Bench();
    let subprocess: ChildProcess | undefined;
    await start(bench, ({ jobId }) => {
      if (jobId === 'j1') subprocess = spawn('cat');
      throw new Error('no luck');
    });
    const endedJobs = () => bench.reports.filter(({ end }) => end).map(({ jobId }) => jobId);
    bench.assign(await bench.session(1), assignment(1, { killGraceMs: 3_600_000 }), assignment(2));
    await bench.until(() => endedJobs().length > 0);
    expect(endedJobs()).toEqual(['j2']);
    subprocess?.stdin?.end();
    await bench.until(() => endedJobs().includes('j1'));
  });

  it('a subprocess that outlasts the grace period of its failed attempt causes a warning, and runs on', async () => {
    const bench = new Bench();
    let subprocess: ChildProcess | undefined;
    await start(bench, () => {
      subprocess = spawn('cat');
      throw new Error('no luck');
    });
    bench.assign(await bench.session(1), assignment(1, { killGraceMs: 0 }));
    await bench.until(() => bench.events.length > 0);
    expect(subprocess?.killed).toBe(false);
    subprocess?.stdin?.end();
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('program cat'), { type: 'SynodWarning', code: 'SYNOD_SUBPROCESS_LEFT' }],
    ]);
  });

  it('a subprocess that has exited while the event loop was blocked causes no warning', async () => {
    const bench = new Bench();
    await start(bench, () => {
      const { pid } = spawn('true');
      // This blocks until the subprocess is a zombie, whose exit Node has not seen yet.
      execFileSync('sh', ['-c', `until grep -q '^State:.Z' /proc/${String(pid)}/status; do :; done`]);
      throw new Error('no luck');
    });
    bench.assign(await bench.session(1), assignment(1, { killGraceMs: 0 }));
    await bench.until(() => bench.events.length > 0);
    expect(emitWarning).not.toHaveBeenCalled();
  });

  it('a subprocess neither delays a failure nor causes a warning once unref was called on it', async () => {
    const bench = new Bench();
    let helper: ChildProcess | undefined;
    await start(bench, () => {
      helper = spawn('cat');
      helper.unref();
      // A library may refer to its helper again whenever the helper works for another job.
      helper.ref();
      throw new Error('no luck');
    });
    bench.assign(await bench.session(1), assignment(1, { killGraceMs: 3_600_000 }));
    await bench.until(() => bench.events.length > 0);
    helper?.stdin?.end();
    expect(emitWarning.mock.calls).toEqual([]);
  });

  it('a handler that changes the working directory causes a warning', async () => {
    const bench = new Bench();
    const cwd = jest.spyOn(process, 'cwd');
    await start(bench, () => void cwd.mockReturnValue('/elsewhere'));
    bench.assign(await bench.session(1), assignment(1));
    await bench.until(() => bench.events.length > 0);
    cwd.mockRestore();
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('handler echo'), { type: 'SynodWarning', code: 'SYNOD_DIRECTORY_CHANGED' }],
    ]);
  });

  it('a worker that an overdue handler fills says so, and takes no job until the handler returns', async () => {
    const bench = new Bench();
    const release = new Signal();
    await start(bench, () => release.happened, 1, {}, 1);
    bench.assign(await bench.session(1), assignment(31, { startToCloseTimeoutMs: 1, killGraceMs: 0 }));
    await bench.until(() => bench.events.length >= 2);
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining('job j31'), { type: 'SynodWarning', code: 'SYNOD_HANDLER_OVERDUE' }],
    ]);
    release.resolve();
    await bench.until(() => bench.events.length >= 3);
    expect(bench.events).toEqual(['draining', 'ATTEMPT_STATE_TIMED_OUT', 'ready']);
  });

  it('an overdue handler lowers the capacity before its timeout is reported, and until it returns', async () => {
    const bench = new Bench();
    const release = new Signal();
    await start(bench, () => release.happened);
    bench.assign(await bench.session(1), assignment(1, { startToCloseTimeoutMs: 1, killGraceMs: 0 }));
    await bench.until(() => bench.events.length > 0);
    expect(bench.sessions.map(({ hello }) => hello.capacity)).toEqual([10, 9]);
    release.resolve();
    expect(bench.sessions[1]?.hello.stoppedHandlers).toEqual([{ jobId: 'j1', attempt: 1, steps: [] }]);
    expect((await bench.session(3)).hello).toMatchObject({ capacity: 10, stoppedHandlers: [] });
  });
});

describe("a worker's hooks, events and log", () => {
  async function workerWith(bench: Bench, echo: Handler, options: Partial<SynodWorkerOptions>): Promise<SynodWorker> {
    const fake = await new FakeCoordinator('c1', bench.behaviour).start();
    fakes.push(fake);
    const worker = new SynodWorker({ addresses: [fake.address], maxBlockedMs: 0, handlers: { echo }, ...options });
    workers.push(worker);
    return worker;
  }

  /** Runs one job to its end. */
  async function runOne(echo: Handler, options: Partial<SynodWorkerOptions>, spec = {}): Promise<void> {
    const bench = new Bench();
    const worker = await workerWith(bench, echo, options);
    await worker.start();
    bench.assign(await bench.session(1), assignment(1, spec));
    await bench.until(() => bench.reports.some(({ end }) => end));
    await worker.stop();
  }

  it('onStart ends before the first attempt, and onStop runs after the last', async () => {
    const order: string[] = [];
    const later = (name: string) => () => new Promise(setImmediate).then(() => order.push(name));
    await runOne(() => order.push('handler'), {
      onStart: later('start'),
      onStop: later('stop'),
      middleware: [(_, next) => later('middleware')().then(next)],
    });
    expect(order).toEqual(['start', 'middleware', 'handler', 'stop']);
  });

  it('an error of onStart stops the worker before it connects', async () => {
    const bench = new Bench();
    const onStop = jest.fn();
    const worker = await workerWith(bench, () => 1, {
      onStart: () => Promise.reject(new Error('no database')),
      onStop,
    });
    await expect(worker.start()).rejects.toThrow('no database');
    await expect(worker.stopped).rejects.toThrow('no database');
    expect([bench.sessions, onStop.mock.calls]).toEqual([[], []]);
  });

  it('a stop during onStart waits for it, and then calls onStop', async () => {
    const opened = new Signal();
    const onStop = jest.fn();
    const worker = await workerWith(new Bench(), () => 1, { onStart: () => opened.happened, onStop });
    const ending = Promise.allSettled([worker.start(), worker.stop()]);
    await new Promise(setImmediate);
    expect(onStop).not.toHaveBeenCalled();
    opened.resolve();
    expect(await ending).toMatchObject([{ reason: { code: 'closed' } }, { status: 'fulfilled' }]);
    expect(onStop).toHaveBeenCalledTimes(1);
  });

  it('a stop with a grace time gives up on an onStart that never ends', async () => {
    const onStop = jest.fn();
    const worker = await workerWith(new Bench(), () => 1, { onStart: () => new Promise(() => undefined), onStop });
    const ended = await Promise.allSettled([worker.start(), worker.stop({ graceMs: 0 })]);
    expect(ended).toMatchObject([{ reason: { code: 'closed' } }, { status: 'fulfilled' }]);
    expect(onStop).not.toHaveBeenCalled();
  });

  it('start may be called twice, but rejects once stop has been called', async () => {
    const bench = new Bench();
    const onStart = jest.fn();
    const worker = await workerWith(bench, () => 1, { onStart });
    await Promise.all([worker.start(), worker.start()]);
    await worker.start();
    const stopping = worker.stop();
    await expect(worker.start()).rejects.toMatchObject({ code: 'closed' });
    await stopping;
    await expect(worker.start()).rejects.toMatchObject({ code: 'closed' });
    expect(onStart).toHaveBeenCalledTimes(1);
  });

  it('a worker that was stopped before its start never connects', async () => {
    const bench = new Bench();
    const onStart = jest.fn();
    const worker = await workerWith(bench, () => 1, { onStart });
    await worker.stop();
    await expect(worker.start()).rejects.toMatchObject({ code: 'closed' });
    expect([bench.sessions, onStart.mock.calls]).toEqual([[], []]);
  });

  it('start rejects if the worker is stopped while it connects', async () => {
    const worker = await workerWith(new Bench(), () => 1, {});
    const ended = await Promise.allSettled([worker.start(), worker.stop()]);
    expect(ended).toMatchObject([{ reason: { code: 'closed' } }, { status: 'fulfilled' }]);
  });

  it('onStop belongs to no attempt, even if a handler has stopped the worker', async () => {
    const bench = new Bench();
    const owners: unknown[] = [];
    const worker: SynodWorker = await workerWith(bench, () => void worker.stop({ graceMs: 0 }), {
      onStop: () => owners.push(currentAttempt()),
    });
    await worker.start();
    bench.assign(await bench.session(1), assignment(1));
    await worker.stopped;
    expect(owners).toEqual([undefined]);
  });

  it('with all safeguards off, a failure does not wait for the subprocesses of its attempt', async () => {
    let subprocess: ChildProcess | undefined;
    const handler = () => {
      subprocess = spawn('cat');
      throw new Error('no luck');
    };
    await runOne(handler, { disableSafeguards: 'all' }, { killGraceMs: 3_600_000 });
    expect(subprocess?.exitCode).toBeNull();
    subprocess?.stdin?.end();
  });

  it('an attempt whose handler never returns is announced as lost, once, before onStop', async () => {
    const bench = new Bench();
    const order: string[] = [];
    const running = new Signal();
    const worker = await workerWith(bench, () => new Promise(() => running.resolve()), {
      onStop: () => order.push('stop'),
    });
    worker.on('lost', ({ jobId }) => order.push(`lost ${jobId}`));
    await worker.start();
    bench.assign(await bench.session(1), assignment(1));
    await running.happened;
    await worker.stop({ graceMs: 0 });
    expect(order).toEqual(['lost j1', 'stop']);
  });

  it("each call of a handler's log is one line of JSON on stderr, unless that is turned off", async () => {
    const write = jest.spyOn(process.stderr, 'write').mockImplementation(() => true);
    const handler: Handler = ({ log, progress }) => {
      log('two\nlines, 100%s');
      progress(0.5);
    };
    try {
      await runOne(handler, { log: false });
      await runOne(handler, {}, { queue: 'q' });
      expect(write.mock.calls.map(([line]) => JSON.parse(line as string) as unknown)).toMatchObject([
        { level: 'info', jobId: 'j1', attempt: 1, handler: 'echo', queue: 'q', message: 'two\nlines, 100%s' },
      ]);
    } finally {
      write.mockRestore();
    }
  });

  it("the program's logger gets the lines instead, without the values of a secret payload", async () => {
    const log = jest.fn();
    const payload = Buffer.from('{"user":"ada","login":["pass\\"word",123456,12345678901234567891]}');
    const spec = { handler: { handler: 'echo', payload, secretPayload: true } };
    await runOne((context) => context.log(payload.toString()), { log }, spec);
    const message = '{"user":"ada","login":["[synod:secret]",[synod:secret],[synod:secret]]}';
    expect(log.mock.calls).toMatchObject([[{ jobId: 'j1', message }]]);
  });
});

describe('prefetching', () => {
  const prefetched = (token: number) => ({ ...assignment(token), prefetched: true, recallable: true });
  const GIVEN_BACK = { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' };

  /** Starts a worker whose only slot is busy with `j1` until `release` resolves, and which has prefetched `j2`. */
  async function startFull() {
    const bench = new Bench();
    const running = new Signal();
    const release = new Signal();
    const started: string[] = [];
    const handler: Handler = ({ jobId }) => {
      started.push(jobId);
      running.resolve();
      return release.happened;
    };
    const worker = await start(bench, handler, 1, {}, 1, { prefetch: true, workerId: 'prefetching' });
    const session = await bench.session(1);
    bench.assign(session, assignment(1), prefetched(2));
    await running.happened;
    const endOf = async (jobId: string) => {
      const find = () => bench.reports.find((report) => report.jobId === jobId && report.end)?.end;
      await bench.until(() => find() !== undefined);
      return find();
    };
    return { bench, worker, session, release, started, endOf };
  }

  it.each<[Partial<SynodWorkerOptions>, string[]]>([
    [{ maxBlockedMs: 60_000 }, ['recalls']],
    [{ maxBlockedMs: 60_000, prefetch: false }, []],
    [{ maxBlockedMs: 60_000, disableSafeguards: ['standby-thread'] }, []],
    [{ maxBlockedMs: 0 }, []],
    [{ maxBlockedMs: 0, prefetch: true }, ['recalls', 'prefetch']],
  ])('a worker with the options %j announces %j', async (options, expected) => {
    const bench = new Bench();
    await start(bench, () => 1, 1, {}, 1, options);
    const { features } = (await bench.session(1)).hello;
    expect(features.filter((feature) => ['recalls', 'prefetch'].includes(feature))).toEqual(expected);
  });

  it('a worker whose standby thread crashes stops prefetching', async () => {
    const postMessage = jest.spyOn(Worker.prototype, 'postMessage');
    const bench = new Bench();
    await start(bench, () => 1, 1, {}, 1, { maxBlockedMs: 60_000 });
    const thread = postMessage.mock.contexts.at(-1) as Worker;
    postMessage.mockRestore();
    thread.postMessage(null);
    expect((await bench.session(2)).hello.features).not.toContain('recalls');
  });

  it('a recalled attempt emits no event, and its job then runs with the same attempt number', async () => {
    const { bench, worker, session, release, started, endOf } = await startFull();
    const events: string[] = [];
    worker.on('finished', ({ jobId, outcome }) => events.push(`${jobId} ${outcome}`));
    worker.on('recorded', ({ fencingToken }) => events.push(`recorded ${fencingToken}`));
    session.stream.write({ recall: {} });
    bench.assign(session, { ...assignment(3), jobId: 'j2' });
    expect(await endOf('j2')).toMatchObject({ ...GIVEN_BACK, message: 'the cluster has recalled it' });
    release.resolve();
    await worker.stop();
    expect(started).toEqual(['j1', 'j2']);
    expect(events.sort()).toEqual(['j1 succeeded', 'j2 succeeded', 'recorded 1', 'recorded 3']);
    expect(emitWarning).not.toHaveBeenCalled();
  });

  it('a recallable attempt that is cancelled before its start is given back', async () => {
    const { session, release, endOf } = await startFull();
    session.stream.write({ cancellations: { attempts: [{ jobId: 'j2', attempt: 1, fencingToken: '2' }] } });
    expect(await endOf('j2')).toMatchObject(GIVEN_BACK);
    release.resolve();
  });

  it('after a broken session, a prefetched attempt waits for a recall that may follow the Welcome', async () => {
    const { bench, session, release, started, endOf } = await startFull();
    bench.acknowledges = false;
    session.stream.end();
    const next = await bench.session(2);
    release.resolve();
    await endOf('j1');
    next.stream.write({ recall: {} });
    expect(await endOf('j2')).toMatchObject(GIVEN_BACK);
    expect(started).toEqual(['j1']);
  });

  it('a count as the option prefetch is refused', () => {
    const options = { handlers: { echo: () => 1 }, prefetch: 5 as never };
    expect(() => new SynodWorker(options)).toThrow('prefetch must be true or false');
  });

  it('a worker that stays full gives a prefetched attempt back without draining or warning', async () => {
    const { bench, session, release, endOf } = await startFull();
    expect(session.hello.features).toContain('prefetch');
    expect(await endOf('j2')).toMatchObject(GIVEN_BACK);
    expect(bench.events).not.toContain('draining');
    expect(JSON.stringify(emitWarning.mock.calls)).not.toContain('SYNOD_ATTEMPT_LOST');
    release.resolve();
  });

  it('a stopping worker starts no prefetched attempt, even in a free slot', async () => {
    const { worker, release, started, endOf } = await startFull();
    const stopped = worker.stop();
    release.resolve();
    await stopped;
    expect(await endOf('j2')).toMatchObject(GIVEN_BACK);
    expect(started).toEqual(['j1']);
  });
});

it('a worker with a capacity of 0 gives an assignment back unstarted, and tells the coordinator of each capacity', async () => {
  const bench = new Bench();
  const handler = jest.fn();
  const worker = await start(bench, handler);
  for (const wrong of [-1, 1.5, NaN, 10_001]) expect(() => worker.setCapacity(wrong)).toThrow('from 0 to 10000');
  worker.setCapacity(0);
  await bench.until(() => bench.capacities.length === 1);
  bench.assign(await bench.session(1), assignment(1));
  await bench.until(() => bench.reports.length > 0);
  expect(bench.reports[0]?.end?.errorType).toBe('notStarted');
  expect(bench.events.slice(-2)).toEqual(['draining', 'ATTEMPT_STATE_LOST']);
  expect(handler).not.toHaveBeenCalled();
  expect(emitWarning).not.toHaveBeenCalled();
  worker.setCapacity(20);
  await bench.until(() => bench.capacities.length === 2);
  expect(bench.capacities.at(-1)).toBe(20);
  expect(bench.sessions).toHaveLength(1);
});

it('a worker that gets a job from a cluster before version 0.8 says goodbye and stops, without starting the job', async () => {
  const bench = new Bench();
  const handler = jest.fn();
  const worker = await start(bench, handler);
  bench.assign(await bench.session(1), { ...assignment(1), journalVersion: 2 });
  await expect(worker.stopped).rejects.toMatchObject({ facts: { reason: 'FEATURE_LEVEL_TOO_LOW' } });
  await bench.goodbye.happened;
  expect(handler).not.toHaveBeenCalled();
  expect(bench.reports).toEqual([]);
  expect(emitWarning.mock.calls).toEqual([
    [expect.stringContaining('upgrade it'), { type: 'SynodWarning', code: 'SYNOD_WORKER_STOPPED' }],
  ]);
});

it('the recorded outcome is unknown if the coordinator names none, or the worker stops first', async () => {
  const bench = new Bench();
  const worker = await start(bench, () => 'done');
  const recorded: string[] = [];
  worker.on('recorded', ({ jobId, outcome }) => {
    recorded.push(`${jobId} ${outcome}`);
    bench.checkWaiters();
  });
  bench.assign(await bench.session(1), assignment(1));
  await bench.until(() => recorded.length === 1);
  bench.acknowledges = false;
  bench.assign(await bench.session(1), assignment(2));
  await bench.until(() => bench.reports.some(({ jobId, end }) => jobId === 'j2' && end));
  await worker.stop({ graceMs: 0 });
  expect(recorded).toEqual(['j1 unknown', 'j2 unknown']);
});
