import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { ExecTask } from '@synod/jobs';
import type { AttemptEnding } from '../../shared/protocol/guard-protocol.js';
import { Bench, ENDED, processOf, ref, spec } from './agent-bench.spec-support.js';
import type { WorkerAgent } from './worker-agent.js';

const REF = ref('a', 1);
const task: ExecTask = { ...(spec().task as ExecTask), outputs: ['x'] };
const OUTPUTS = [{ path: 'x', value: { sha256: 'ab'.repeat(32), sizeBytes: 1 } }];
const PENDING: AttemptEnding = {
  ...ENDED,
  outcome: 'lost',
  toStore: { outputs: ['x'], storesResult: false, message: '' },
};

/** Returns an agent with a capacity of one, which runs the job `a`. */
function runningAgent(): Bench {
  const bench = new Bench(1);
  bench.agent.heard(bench.nowMs);
  bench.agent.assigned([{ ref: REF, spec: { ...spec({ task }), inlineResultBytes: 100 } }]);
  bench.agent.guardStarted(processOf(REF));
  return bench;
}

function storingAgent(): Bench {
  const bench = runningAgent();
  bench.agent.guardEnded('a.1', PENDING);
  return bench;
}

async function finishUploads(bench: Bench): Promise<void> {
  bench.storing.get('a')?.finish({ ...ENDED, outputs: OUTPUTS });
  await turnOfEventLoop();
}

const endOf = (bench: Bench) => bench.spooled.get('a.1')?.report?.end;

describe('an attempt with outputs', () => {
  test('is reported only once they are stored, and keeps its place and its record in the guard until then', async () => {
    const bench = storingAgent();
    bench.agent.assigned([{ ref: ref('b', 2), spec: spec() }]);
    await turnOfEventLoop();
    expect(endOf(bench)).toBeUndefined();
    expect(bench.ordered).toEqual(['a.1']);
    expect(bench.sent.filter(({ type }) => type === 'forget')).toEqual([]);
    await finishUploads(bench);
    expect(endOf(bench)).toMatchObject({ outcome: 'succeeded', outputs: OUTPUTS });
    expect(bench.ordered).toEqual(['a.1', 'b.1']);
  });

  test.each([
    ['a cancellation', 'cancelled', (agent: WorkerAgent) => agent.cancelled([REF])],
    ['an eviction', 'lost', (agent: WorkerAgent) => agent.evicted([REF])],
    ['a shutdown', 'lost', (agent: WorkerAgent) => agent.endAll(false)],
  ])('stops its uploads at %s, and ends as %s', async (_, outcome, stop) => {
    const bench = storingAgent();
    stop(bench.agent);
    expect(bench.storing.get('a')?.signal.aborted).toBe(true);
    await finishUploads(bench);
    expect(endOf(bench)).toMatchObject({ outcome, message: expect.stringContaining('before its outputs') as string });
  });

  test('starts no upload if it was cancelled just as its command ended', () => {
    const bench = runningAgent();
    bench.agent.cancelled([REF]);
    bench.agent.guardEnded('a.1', PENDING);
    expect(bench.storing.size).toBe(0);
    expect(endOf(bench)?.outcome).toBe('cancelled');
  });

  test('is dropped with its uploads when the cluster has given it up', () => {
    const bench = storingAgent();
    bench.openSession([REF]);
    expect(bench.storing.get('a')?.signal.aborted).toBe(true);
    expect(bench.agent.isHeld('a.1')).toBe(false);
  });

  test('goes on storing them when its guard dies', async () => {
    const bench = storingAgent();
    await bench.agent.guardWelcomed([]);
    await finishUploads(bench);
    expect(endOf(bench)?.outcome).toBe('succeeded');
  });

  test('has them stored by the next agent, which also removes its inputs', async () => {
    const first = storingAgent();
    first.agent.close();
    const next = new Bench(1, [...first.spooled]);
    await next.agent.guardWelcomed([{ ...processOf(REF), process: processOf(REF), ending: PENDING }]);
    expect(endOf(next)).toBeUndefined();
    await finishUploads(next);
    expect(endOf(next)).toMatchObject({ outcome: 'succeeded', outputs: OUTPUTS });
    next.openSession([REF]);
    expect(next.removedInputs).toEqual(['a.1']);
  });

  test('fails without running if the cluster has no value store', () => {
    const bench = new Bench();
    bench.agent.assigned([{ ref: REF, spec: spec({ task }) }]);
    expect(endOf(bench)).toMatchObject({
      outcome: 'failed',
      message: expect.stringContaining('--value-store') as string,
    });
  });
});
