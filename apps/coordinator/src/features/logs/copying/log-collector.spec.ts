import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { AttemptEnd, JobSpec } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { LONG_ATTEMPT_MS, OUTPUT_COPY_WAIT_MAX_MS, OUTPUT_COPY_WAIT_MS } from '@synod/wire';
import type { WireGetJobLogsResponse } from '@synod/wire';
import {
  advance,
  aComponent,
  anEnd,
  aWorker,
  quiet,
  settled,
  TestState,
  watched,
} from '../../../testing/basics.spec-support.js';
import { ArchiveIndex } from '../archive/archive-index.js';
import { archiveSettings } from '../archive/archive-options.js';
import type { ArchiveSettings } from '../archive/archive-options.js';
import type { LogSource } from '../archive/copy-log.js';
import type { CopyOutcome } from '../archive/log-archive.js';
import { LogCollector } from './log-collector.js';

const LARGE = { stdoutTail: Buffer.alloc(4_096).toString('base64') };
const SMALL = { stderrTail: Buffer.alloc(4_095).toString('base64') };
const COMMAND = { kind: 'exec', command: 'test', args: [], env: {}, cwd: '', stdin: '', user: '' } as const;
const FAILED = { outcome: 'failed' } as const;

interface Copy {
  readonly jobId: string;
  readonly follows: boolean;
  readonly signal: AbortSignal;
  readonly read: LogSource['read'];
  end(outcome?: CopyOutcome): void;
  fail(): void;
}

/** A log collector over a real state machine. The test decides how each copy ends. */
class Bench {
  readonly clock = new VirtualClock();
  readonly state = new TestState();
  readonly copies: Copy[] = [];
  readonly sessions = new Map([['w1', { tail: () => () => undefined, assistsCopies: true }]]);
  readonly collector: LogCollector;
  /** How often the collector has looked a job up. */
  lookups = 0;
  readonly component = aComponent();

  constructor(keepLogsMib?: number, isDiskShort = false) {
    const { machine } = this.state;
    this.collector = new LogCollector({
      archive: {
        settings: archiveSettings({ keepLogsMib }) as ArchiveSettings,
        index: new ArchiveIndex(() => false),
        isDiskShort,
        onWritten: () => () => undefined,
        copy: ({ jobId }, { hasEnded, read }, signal) =>
          new Promise((resolve, reject) => {
            const end = (outcome: CopyOutcome = 'complete') => resolve(outcome);
            const fail = () => reject(apiError('WORKER_GONE', 'it left'));
            signal.addEventListener('abort', () => end('partial'));
            this.copies.push({ jobId, follows: !hasEnded, signal, read, end, fail });
          }),
      },
      tails: { read: oneChunk },
      view: {
        job: (jobId) => {
          this.lookups += 1;
          return machine.job(jobId);
        },
        worker: (workerId) => machine.worker(workerId),
        activeAttempts: (workerId) => machine.activeAttempts(workerId),
      },
      sessions: this.sessions,
      timers: this.clock,
      logger: quiet,
      component: this.component,
    });
    this.collector.start();
    this.state.apply({ type: 'openAgentSession', worker: aWorker('w1', { capacity: 10_000 }), held: [] });
  }

  get copied(): string[] {
    return this.copies.map(({ jobId }) => jobId);
  }

  start(spec: Partial<JobSpec> = {}): string {
    const [jobId = ''] = this.state.submit(1, spec);
    this.state.assign(jobId, 'w1');
    this.collector.applied(this.report(jobId, undefined, undefined));
    return jobId;
  }

  announce(...jobIds: string[]): void {
    this.collector.outputWritten(
      'w1',
      jobIds.map((jobId) => ({ jobId, attempt: 1 })),
    );
  }

  run(end: Partial<AttemptEnd>, { durationMs = 1, ...spec }: Partial<JobSpec> & { durationMs?: number } = {}): string {
    const jobId = this.start(spec);
    this.collector.applied(this.report(jobId, anEnd(end), 1 + durationMs));
    return jobId;
  }

  report(jobId: string, end: AttemptEnd | undefined, finishedAtMs: number | undefined) {
    const reports = [{ ...this.state.refOf(jobId), startedAtMs: 1, finishedAtMs, end }];
    return this.state.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports });
  }
}

async function* oneChunk(): AsyncGenerator<WireGetJobLogsResponse> {
  yield { data: Buffer.from('output') } as WireGetJobLogsResponse;
}

/** Reads a copy's source to its end, and returns whether the source calls the log complete. */
async function isComplete(copy: Copy | undefined): Promise<unknown> {
  const chunks = copy?.read({ stdout: 0, stderr: 0 }, false, copy.signal);
  await chunks?.next();
  return (await chunks?.next())?.value;
}

describe('log collector', () => {
  it('does not take the end of a stream for the end of the log while the attempt runs', async () => {
    const bench = new Bench();
    const jobId = bench.start();
    bench.announce(jobId);
    expect(await isComplete(bench.copies[0])).toBe(false);
    bench.collector.applied(bench.report(jobId, anEnd(SMALL), 2));
    expect(await isComplete(bench.copies[1])).toBe(true);
  });

  it('counts output as missed if the disk has no room for it', async () => {
    const bench = new Bench(undefined, true);
    bench.run({ ...FAILED, ...LARGE });
    bench.copies[0]?.end('refused');
    await settled();
    expect(bench.collector.missedLogs).toBe(1);
    expect(bench.component.degradation?.reason).toContain('no room for the log archive');
  });

  it('by default, copies handlers and failed or long commands whose output exceeds their records', () => {
    const bench = new Bench();
    bench.run(LARGE, { task: COMMAND });
    const copied = [
      bench.run(LARGE),
      bench.run({ ...LARGE, ...FAILED }, { task: COMMAND }),
      bench.run(LARGE, { task: COMMAND, durationMs: LONG_ATTEMPT_MS }),
    ];
    expect(bench.copied).toEqual(copied);
  });

  it('by default, does not copy a check that said "not yet", however long it was', () => {
    const bench = new Bench();
    bench.state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    const jobId = bench.start({ task: COMMAND, poll: { everyMs: 1_000, timeoutMs: 86_400_000, notYet: [] } });
    bench.collector.applied(bench.report(jobId, anEnd({ ...LARGE, ...FAILED, exitCode: 1 }), 1 + LONG_ATTEMPT_MS));
    expect(bench.state.machine.job(jobId)?.waitReason).toBe('snooze');
    expect(bench.copied).toEqual([]);
  });

  it('does not even look up a job whose record holds all of its output', async () => {
    const bench = new Bench();
    for (const end of [{}, FAILED, SMALL, { ...SMALL, ...FAILED }]) bench.run(end, { durationMs: LONG_ATTEMPT_MS });
    bench.start();
    await advance(bench.clock, 20_000, 5_000);
    expect([bench.copied, bench.lookups]).toEqual([[], 0]);
  });

  it('copies the short output of a schedule’s run', () => {
    const bench = new Bench();
    const jobId = bench.start();
    const entry = bench.report(jobId, anEnd(SMALL), 2);
    const firing = { scheduleId: 'nightly', nominalMs: 0, origin: 'timer' } as const;
    const run = bench.state.machine.job(jobId) ?? entry.retired[0];
    const events = entry.events.map((it) => (it.type === 'jobFinished' ? { ...it, scheduleId: 'nightly' } : it));
    bench.collector.applied({ ...entry, events, retired: run === undefined ? [] : [{ ...run, firing }] });
    expect(bench.copied).toEqual([jobId]);
  });

  it('with an explicit size, copies every attempt that has output', () => {
    const bench = new Bench(64);
    bench.run({});
    const jobId = bench.run(SMALL);
    expect(bench.copied).toEqual([jobId]);
  });

  it('copies another queue’s output at once, however many failures wait in a busy queue', () => {
    const bench = new Bench();
    for (let job = 0; job < 100; job += 1) bench.run({ ...LARGE, ...FAILED }, { queue: 'web' });
    const jobId = bench.run({ ...LARGE, ...FAILED }, { queue: 'cron' });
    expect(bench.copied.slice(4)).toEqual([jobId]);
  });

  it('copies the newest output of a queue first, because its worker is the most likely to have it', async () => {
    const bench = new Bench();
    const jobIds = Array.from({ length: 10 }, () => bench.run({ ...LARGE, ...FAILED }));
    bench.copies[0]?.end();
    await settled();
    expect(bench.copied.slice(4)).toEqual(jobIds.slice(-1));
  });

  it('copies first, in their order, the finished attempts that their worker announces', async () => {
    const bench = new Bench();
    const jobIds = Array.from({ length: 10 }, () => bench.run({ ...LARGE, ...FAILED }));
    bench.announce(...jobIds.slice(5, 7));
    bench.collector.outputWritten('w2', [{ jobId: jobIds[4] ?? '', attempt: 1 }]);
    for (const copy of bench.copies.slice(0, 3)) copy.end();
    await settled();
    expect(bench.copied.slice(4)).toEqual([jobIds[5], jobIds[6], jobIds[9]]);
  });

  it("lets a queue's workers take turns, so that none waits behind another's backlog", async () => {
    const bench = new Bench();
    bench.sessions.set('w2', { tail: () => () => undefined, assistsCopies: true });
    bench.state.apply({ type: 'openAgentSession', worker: aWorker('w2'), held: [] });
    bench.announce(...Array.from({ length: 10 }, () => bench.run({ ...LARGE, ...FAILED })));
    const [jobId = ''] = bench.state.submit(1);
    bench.state.assign(jobId, 'w2');
    const reports = [
      { ...bench.state.refOf(jobId), startedAtMs: 1, finishedAtMs: 2, end: anEnd({ ...LARGE, ...FAILED }) },
    ];
    bench.collector.applied(bench.state.apply({ type: 'reportAttempts', workerId: 'w2', incarnation: 1, reports }));
    for (const copy of bench.copies.slice(0, 2)) copy.end();
    await settled();
    expect(bench.copied).toContain(jobId);
  });

  it('follows an attempt that its own worker announces, and stops when the attempt is lost', () => {
    const bench = new Bench();
    const jobId = bench.start();
    bench.collector.outputWritten('w2', [{ jobId, attempt: 1 }]);
    bench.announce('unknown', jobId);
    expect(bench.copies).toMatchObject([{ jobId, follows: true }]);
    bench.sessions.clear();
    const attempts = [bench.state.refOf(jobId)];
    bench.collector.applied(bench.state.apply({ type: 'loseAttempts', attempts, reason: '' }));
    expect(bench.copies.map(({ signal }) => signal.aborted)).toEqual([true]);
  });

  it('follows the long attempts of a worker that announces nothing, once', async () => {
    const bench = new Bench();
    bench.sessions.set('w1', { tail: () => () => undefined, assistsCopies: false });
    const jobId = bench.start();
    await advance(bench.clock, LONG_ATTEMPT_MS, 5_000);
    expect(bench.copied).toEqual([]);
    await advance(bench.clock, 4 * LONG_ATTEMPT_MS, 5_000);
    expect(bench.copies).toMatchObject([{ jobId, follows: true }]);
  });

  it('lets running attempts take turns if there are more than can be followed', async () => {
    const bench = new Bench();
    const jobIds = Array.from({ length: 100 }, () => bench.start());
    bench.announce(...jobIds);
    expect(bench.copied).toEqual(jobIds.slice(0, 96));
    await advance(bench.clock, 12_000, 1_000);
    expect(new Set(bench.copied)).toEqual(new Set(jobIds));
    expect(bench.copies.filter(({ signal }) => !signal.aborted)).toHaveLength(96);
  });

  it('copies from a worker that arrives later, and tries again after an interruption', async () => {
    const bench = new Bench();
    const sessions = [...bench.sessions];
    bench.sessions.clear();
    const jobId = bench.run({ ...LARGE, ...FAILED });
    await advance(bench.clock, 2_000, 1_000);
    expect(bench.copied).toEqual([]);
    for (const [workerId, session] of sessions) bench.sessions.set(workerId, session);
    await advance(bench.clock, 1_000, 1_000);
    bench.copies[0]?.fail();
    await advance(bench.clock, 1_000, 1_000);
    expect(bench.copied).toEqual([jobId, jobId]);
  });

  it('lets a stopping worker wait until its output is copied, but only for a few seconds', async () => {
    const bench = new Bench();
    bench.run({ ...LARGE, ...FAILED });
    const first = watched(bench.collector.untilCopied('w1'));
    await advance(bench.clock, OUTPUT_COPY_WAIT_MS - 1_000, 1_000);
    const second = watched(bench.collector.untilCopied('w1'));
    expect(first.state).toBe('pending');
    await advance(bench.clock, 1_000, 1_000);
    expect([first.state, second.state]).toEqual(['resolved', 'pending']);
    bench.copies[0]?.end();
    await settled();
    expect(second.state).toBe('resolved');
  });

  it('lets a stopping worker wait longer while its copies are being finished, up to a limit', async () => {
    const bench = new Bench();
    for (let job = 0; job < 20; job += 1) bench.run(LARGE);
    const wait = watched(bench.collector.untilCopied('w1'));
    for (let round = 0; round < OUTPUT_COPY_WAIT_MAX_MS / OUTPUT_COPY_WAIT_MS; round += 1) {
      bench.copies[round]?.end();
      await settled();
      expect(wait.state).toBe('pending');
      await advance(bench.clock, OUTPUT_COPY_WAIT_MS, 1_000);
    }
    expect(wait.state).toBe('resolved');
  });

  it('aborts its copies when it is stopped', () => {
    const bench = new Bench();
    bench.announce(bench.start());
    bench.run({ ...LARGE, ...FAILED });
    bench.collector.stop();
    expect(bench.copies.map(({ signal }) => signal.aborted)).toEqual([true, true]);
  });
});
