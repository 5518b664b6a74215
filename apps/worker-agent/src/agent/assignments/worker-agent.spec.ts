import type { JobSpec } from '@synod/jobs';
import { MAX_PREFETCH_WAIT_MS } from '@synod/wire';
import type { AgentMessage } from '../../shared/protocol/guard-protocol.js';
import { Bench, ENDED, processOf, ref, spec } from './agent-bench.spec-support.js';
import { endReport, NO_TAILS } from '../../shared/reports/attempt-report.js';
import { MAX_REPORT_DELAY_MS } from './report-batcher.js';

describe('the worker agent', () => {
  test('holds back an attempt whose lease would lapse at once, and starts one without a lease before any heartbeat', () => {
    const bench = new Bench();
    bench.agent.assigned([
      { ref: ref('leased', 1), spec: spec() },
      { ref: ref('alone', 2), spec: spec({ mode: 'atLeastOnce' }) },
    ]);
    expect(bench.ordered).toEqual(['alone.1']);
    bench.agent.heard(bench.nowMs - 9_000);
    expect(bench.ordered).toEqual(['alone.1']);
    bench.agent.heard(bench.nowMs - 100);
    expect(bench.ordered).toEqual(['alone.1', 'leased.1']);
    const order = bench.sent.find((it) => it.type === 'start' && it.order.key === 'leased.1');
    expect(order).toMatchObject({ heardAtMs: bench.nowMs - 100, order: { leaseMs: 9_300 } });
  });

  test('the shortest lease covers unfinished attempts: 0 if any has no lease, Infinity if there are none', () => {
    const { agent } = new Bench();
    expect(agent.shortestLeaseMs).toBe(Infinity);
    agent.assigned([{ ref: ref('longer', 1), spec: spec({ lostAfterMs: 60_000 }) }]);
    agent.assigned([{ ref: ref('leased', 2), spec: spec() }]);
    expect(agent.shortestLeaseMs).toBe(9_300);
    agent.assigned([{ ref: ref('alone', 3), spec: spec({ mode: 'atLeastOnce' }) }]);
    expect(agent.shortestLeaseMs).toBe(0);
    agent.guardEnded('alone.1', ENDED);
    expect(agent.shortestLeaseMs).toBe(9_300);
  });

  test('an assignment from a session in which its lease had lapsed starts only after the next Welcome', () => {
    const bench = new Bench();
    bench.agent.heard(bench.nowMs);
    bench.nowMs += 9_300;
    // The lease has expired, and now a heartbeat succeeds again. The assignments below may have been delayed by the
    // outage, so the cluster may already have declared some of them lost.
    bench.agent.heard(bench.nowMs);
    bench.agent.assigned([
      { ref: ref('outdated', 1), spec: spec() },
      { ref: ref('current', 2), spec: spec() },
      { ref: ref('longer', 3), spec: spec({ lostAfterMs: 60_000 }) },
      { ref: ref('alone', 4), spec: spec({ mode: 'atLeastOnce' }) },
    ]);
    expect(bench.ordered).toEqual(['longer.1', 'alone.1']);
    expect(bench.doubts).toBe(1);
    bench.nowMs += 200;
    bench.openSession([ref('outdated', 1)]);
    expect(bench.ordered).toEqual(['longer.1', 'alone.1', 'current.1']);
    expect(bench.agent.held().map((it) => it.jobId)).toEqual(['current', 'longer', 'alone']);
  });

  test('stops evicted attempts with their grace period and gives back waiting attempts, both as drained', () => {
    const bench = new Bench(1);
    const alone = spec({ mode: 'atLeastOnce' });
    bench.agent.assigned([
      { ref: ref('runs', 1), spec: alone },
      { ref: ref('waits', 2), spec: alone },
    ]);
    bench.agent.evicted([ref('runs', 1), ref('waits', 2), ref('unknown', 3)]);
    const stop = { outcome: 'lost', message: 'drained', immediate: false };
    expect(bench.sent.filter((it) => it.type === 'stop')).toEqual([{ type: 'stop', key: 'runs.1', stop }]);
    expect(bench.spooled.get('waits.1')?.report?.end).toMatchObject({ outcome: 'lost', message: 'drained' });
    expect(bench.ordered).toEqual(['runs.1']);
  });

  test('gives back waiting attempts when its host is unhealthy, and lets running attempts continue', () => {
    const bench = new Bench(2);
    const assign = (jobId: string, counter: number): void =>
      bench.agent.assigned([{ ref: ref(jobId, counter), spec: spec({ mode: 'atLeastOnce' }) }]);
    for (const [at, jobId] of ['runs', 'fails', 'waits'].entries()) assign(jobId, at + 1);
    const never = { ...ENDED, outcome: 'lost', exitCode: null, startedAtMs: null } as const;
    bench.agent.guardEnded('fails.1', { ...never, message: 'EAGAIN', errorType: 'notStarted' });
    assign('late', 4);
    expect(bench.ordered).toEqual(['runs.1', 'fails.1']);
    expect(bench.sent.some((it) => it.type === 'stop')).toBe(false);
    const lost = bench.agent.outbox.next()?.reports.map(({ jobId, end }) => [jobId, end?.outcome, end?.errorType]);
    expect(lost?.sort()).toEqual(['fails', 'late', 'waits'].map((it) => [it, 'ATTEMPT_STATE_LOST', 'notStarted']));
    bench.problem = undefined;
    assign('next', 5);
    expect(bench.ordered).toEqual(['runs.1', 'fails.1', 'next.1']);
  });

  test('a cancellation without grace sends only the immediate stop order', () => {
    const bench = new Bench();
    const alone = spec({ mode: 'atLeastOnce' });
    const refs = [ref('cancelled', 1), ref('terminated', 2)] as const;
    bench.agent.assigned(refs.map((it) => ({ ref: it, spec: alone })));
    bench.agent.cancelled(refs, [refs[1]]);
    const stops = bench.sent.flatMap((it) => (it.type === 'stop' ? [[it.key, it.stop.immediate]] : []));
    expect(stops).toHaveLength(2);
    expect(Object.fromEntries(stops)).toEqual({ 'cancelled.1': false, 'terminated.1': true });
  });

  test('a lapse before the Hello leaves assignments valid; a lapse between Hello and Welcome does not', () => {
    const bench = new Bench();
    bench.agent.heard(bench.nowMs);
    bench.nowMs += 20_000;
    bench.agent.held();
    bench.agent.heard(bench.nowMs);
    bench.agent.welcomed('', []);
    bench.agent.assigned([{ ref: ref('first', 1), spec: spec() }]);
    expect(bench.ordered).toEqual(['first.1']);
    bench.agent.held();
    bench.nowMs += 9_300;
    bench.agent.heard(bench.nowMs);
    bench.agent.welcomed('', []);
    bench.agent.assigned([{ ref: ref('second', 2), spec: spec() }]);
    expect(bench.ordered).toEqual(['first.1']);
    expect(bench.doubts).toBe(1);
  });

  test('capacity is free again when an attempt has ended, not when its report is acknowledged', () => {
    const bench = new Bench(1);
    bench.agent.heard(bench.nowMs);
    bench.agent.assigned([1, 2].map((counter) => ({ ref: ref(`job${counter}`, counter), spec: spec() })));
    expect(bench.ordered).toEqual(['job1.1']);
    bench.agent.guardEnded('job1.1', ENDED);
    expect(bench.ordered).toEqual(['job1.1', 'job2.1']);
    expect(bench.agent.held().map((it) => it.jobId)).toEqual(['job1', 'job2']);
  });

  test('fencing tokens restart in another cluster, but not in the same cluster', () => {
    const bench = new Bench();
    bench.agent.heard(bench.nowMs);
    bench.agent.welcomed('cluster-1', []);
    bench.agent.assigned([{ ref: ref('high', 900), spec: spec() }]);
    bench.agent.welcomed('cluster-1', []);
    bench.agent.assigned([{ ref: ref('low', 5), spec: spec() }]);
    bench.agent.welcomed('cluster-2', [ref('high', 900)]);
    bench.agent.assigned([{ ref: ref('new', 5), spec: spec() }]);
    expect(bench.ordered).toEqual(['high.1', 'new.1']);
    expect(bench.sent).toContainEqual(expect.objectContaining({ type: 'stop', key: 'high.1' }));
  });

  test('an ending leaves the guard when the spool has it, and the spool when it is acknowledged', async () => {
    const bench = new Bench();
    bench.agent.heard(bench.nowMs);
    bench.agent.assigned([{ ref: ref('job', 1), spec: spec() }]);
    bench.agent.guardStarted(processOf(ref('job', 1)));
    bench.agent.guardEnded('job.1', ENDED);
    expect(bench.sent.some((it) => it.type === 'forget')).toBe(false);
    await Promise.resolve();
    expect(bench.sent).toContainEqual({ type: 'forget', keys: ['job.1'] });
    expect(bench.spooled.get('job.1')?.report?.end?.outcome).toBe('succeeded');
    const batch = bench.agent.outbox.next();
    expect(batch?.reports).toHaveLength(1);
    bench.agent.outbox.acknowledged(batch?.sequence ?? 0);
    expect(bench.spooled.size).toBe(0);
    expect(bench.agent.held()).toEqual([]);
  });

  test('recovers spooled attempts: results are reported again, and attempts whose guard died are reported as lost', async () => {
    const over = { ref: ref('over', 1), leaseMs: 9_300, report: endReport(ref('over', 1), ENDED, NO_TAILS) };
    const running = { ref: ref('running', 2), leaseMs: 9_300, report: undefined };
    const adopted = { ref: ref('adopted', 3), leaseMs: 9_300, report: undefined };
    const bench = new Bench(10, [
      ['over.1', over],
      ['running.1', running],
      ['adopted.1', adopted],
    ]);
    expect(bench.agent.held().map((it) => it.jobId)).toEqual(['over', 'running', 'adopted']);
    const snapshot = { ...processOf(adopted.ref), process: processOf(adopted.ref), ending: null };
    await bench.agent.guardWelcomed([snapshot]);
    expect(bench.orphans).toEqual(['running.1']);
    const reports = bench.agent.outbox.next()?.reports.map((it) => [it.jobId, it.end?.outcome]);
    expect(reports).toEqual([
      ['over', 'ATTEMPT_STATE_SUCCEEDED'],
      ['adopted', undefined],
      ['running', 'ATTEMPT_STATE_LOST'],
    ]);
  });

  test('an order to stop is given again to a guard that may have missed it', async () => {
    const bench = new Bench();
    bench.agent.heard(bench.nowMs);
    bench.agent.assigned([{ ref: ref('job', 1), spec: spec() }]);
    bench.agent.cancelled([ref('job', 1), ref('job', 2), ref('unknown', 1)]);
    const stops = (): AgentMessage[] => bench.sent.filter((it) => it.type === 'stop');
    expect(stops()).toHaveLength(1);
    await bench.agent.guardWelcomed([{ ...processOf(ref('job', 1)), process: processOf(ref('job', 1)), ending: null }]);
    expect(stops()).toHaveLength(2);
    expect(stops()[1]).toEqual(stops()[0]);
  });

  test('reports jobs that it cannot run, and never starts an attempt that was cancelled first', () => {
    const bench = new Bench();
    bench.agent.assigned([
      { ref: ref('handler', 1), spec: spec({ task: { kind: 'handler', handler: 'h', payload: '' } }) },
      { ref: ref('future', 2), spec: undefined },
      { ref: ref('waiting', 3), spec: spec() },
    ]);
    bench.agent.cancelled([ref('waiting', 3)]);
    bench.agent.heard(bench.nowMs);
    expect(bench.ordered).toEqual([]);
    const outcomes = bench.agent.outbox.next()?.reports.map((it) => it.end?.outcome);
    expect(outcomes).toEqual(['ATTEMPT_STATE_FAILED', 'ATTEMPT_STATE_LOST', 'ATTEMPT_STATE_CANCELLED']);
  });

  test('starts nothing during shutdown, and does not wait for attempts that never started', async () => {
    const bench = new Bench(1);
    bench.agent.heard(bench.nowMs);
    bench.agent.assigned([1, 2].map((counter) => ({ ref: ref(`job${counter}`, counter), spec: spec() })));
    bench.agent.endAll(false);
    bench.agent.guardEnded('job1.1', { ...ENDED, outcome: 'lost' });
    await bench.agent.untilEnded();
    const batch = bench.agent.outbox.next();
    bench.agent.outbox.acknowledged(batch?.sequence ?? 0);
    await bench.agent.untilAcknowledged();
    expect(bench.ordered).toEqual(['job1.1']);
  });
});

test('a job that names secrets fails on an agent that has none', () => {
  const bench = new Bench();
  const task = { ...spec().task, secrets: { PW: 'db' } } as JobSpec['task'];
  bench.agent.assigned([{ ref: ref('a', 1), spec: spec({ task }) }]);
  expect(bench.sent.filter(({ type }) => type === 'start')).toEqual([]);
  expect(bench.spooled.get('a.1')?.report?.end?.outcome).toBe('failed');
});

describe('an agent that prefetches', () => {
  function assign(bench: Bench, counters: readonly number[], prefetched: boolean): void {
    bench.agent.assigned(counters.map((counter) => ({ ref: ref(`j${counter}`, counter), spec: spec(), prefetched })));
  }

  /** Returns an agent of capacity 1 that runs j1, and has prefetched j2 to j5. */
  function busy(): Bench {
    const bench = new Bench(1);
    bench.agent.heard(bench.nowMs);
    assign(bench, [1], false);
    assign(bench, [2, 3, 4, 5], true);
    return bench;
  }

  const reported = ({ agent }: Bench) => agent.outbox.next()?.reports.map(({ jobId }) => jobId);

  test('starts the next attempt when one ends, without waiting for the coordinator', () => {
    const bench = busy();
    expect(bench.ordered).toEqual(['j1.1']);
    bench.agent.guardEnded('j1.1', ENDED);
    expect(bench.ordered).toEqual(['j1.1', 'j2.1']);
  });

  test('keeps to its capacity when a waiting script fails because the host lacks its interpreter', () => {
    const bench = new Bench(1);
    bench.agent.heard(bench.nowMs);
    assign(bench, [1], false);
    const script = '#!/no/such/interpreter';
    const task = { kind: 'exec', command: '', args: [], env: {}, cwd: '', stdin: '', user: '', script } as const;
    bench.agent.assigned([{ ref: ref('j2', 2), spec: spec({ task }), prefetched: true }]);
    assign(bench, [3, 4], true);
    bench.agent.guardEnded('j1.1', ENDED);
    expect(bench.spooled.get('j2.1')?.report?.end?.outcome).toBe('failed');
    expect(bench.ordered).toEqual(['j1.1', 'j3.1']);
  });

  test('gives back all prefetched attempts when one has waited too long, and never starts them', () => {
    const bench = busy();
    bench.timers.advance(MAX_PREFETCH_WAIT_MS - 1);
    assign(bench, [6], true);
    assign(bench, [7], false);
    expect(reported(bench)).toBeUndefined();
    bench.timers.advance(1);
    const end = { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' };
    expect(bench.agent.outbox.next()?.reports).toMatchObject([2, 3, 4, 5, 6].map((n) => ({ jobId: `j${n}`, end })));
    bench.agent.guardEnded('j1.1', ENDED);
    expect(bench.ordered).toEqual(['j1.1', 'j7.1']);
  });

  test('gives back nothing when the earlier attempts have started in time', () => {
    const bench = busy();
    bench.timers.advance(MAX_PREFETCH_WAIT_MS - 1);
    assign(bench, [6], true);
    for (const counter of [1, 2, 3, 4]) bench.agent.guardEnded(`j${counter}.1`, ENDED);
    bench.timers.advance(MAX_REPORT_DELAY_MS);
    expect(reported(bench)).toEqual(['j1', 'j2', 'j3', 'j4']);
  });

  test('collects reports until it runs low on work', () => {
    const bench = busy();
    for (const counter of [1, 2, 3]) bench.agent.guardEnded(`j${counter}.1`, ENDED);
    expect(reported(bench)).toBeUndefined();
    bench.agent.guardEnded('j4.1', ENDED);
    expect(reported(bench)).toEqual(['j1', 'j2', 'j3', 'j4']);
  });

  test('delays a report only briefly', () => {
    const bench = busy();
    bench.agent.guardEnded('j1.1', ENDED);
    bench.timers.advance(MAX_REPORT_DELAY_MS);
    expect(reported(bench)).toEqual(['j1']);
  });
});
