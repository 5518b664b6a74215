import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { ExecTask, JobSpec } from '@synod/jobs';
import { MAX_PREFETCH_WAIT_MS } from '@synod/wire';
import type { PreparationFailure } from '../preparation/directory-preparer.js';
import { Bench, ENDED, ref, spec } from './agent-bench.spec-support.js';

const task: ExecTask = { ...(spec().task as ExecTask), files: [{ sha256: 'ab'.repeat(32), paths: [] }] };
const REF = ref('a', 1);

/** Returns an agent with a capacity of one, which is preparing the files of the job `a`. */
function preparingAgent(rest: Partial<JobSpec> = {}, prefetched = false): Bench {
  const bench = new Bench(1);
  bench.agent.heard(bench.nowMs);
  bench.agent.assigned([{ ref: REF, spec: spec({ task, ...rest }), prefetched }]);
  return bench;
}

async function finish(bench: Bench, failure?: PreparationFailure): Promise<void> {
  bench.preparing.get('a')?.finish(failure);
  await turnOfEventLoop();
}

const endOf = (bench: Bench) => bench.spooled.get('a.1')?.report?.end;

describe('an attempt with files', () => {
  test('starts when they are in place, and takes its share of the capacity until then', async () => {
    const bench = preparingAgent();
    bench.agent.assigned([{ ref: ref('b', 2), spec: spec() }]);
    expect(bench.ordered).toEqual([]);
    await finish(bench);
    expect(bench.sent.filter(({ type }) => type === 'start')).toMatchObject([
      { order: { key: 'a.1', prepared: true } },
    ]);
    bench.agent.guardEnded('a.1', ENDED);
    expect(bench.ordered).toEqual(['a.1', 'b.1']);
    expect([...bench.preparing.keys()]).toEqual(['a']);
  });

  test('ends with the cause if they can’t be prepared, and frees its share', async () => {
    const bench = preparingAgent();
    bench.agent.assigned([{ ref: ref('b', 2), spec: spec() }]);
    await finish(bench, { outcome: 'failed', message: 'HTTP status 404', exitCode: null });
    expect(endOf(bench)).toMatchObject({ outcome: 'failed', message: 'HTTP status 404' });
    expect(bench.ordered).toEqual(['b.1']);
  });

  test.each<[string, (bench: Bench) => void, string | undefined]>([
    ['is cancelled', ({ agent }) => agent.cancelled([REF]), 'cancelled'],
    ['times out', ({ timers }) => timers.advance(5_000), 'timedOut'],
    ['is evicted', ({ agent }) => agent.evicted([REF]), 'lost'],
    ['is on an agent that drains', ({ agent }) => agent.drain(), 'lost'],
    ['is on an agent that stops', ({ agent }) => agent.close(), 'lost'],
    ['is outdated', (bench) => bench.openSession([REF]), undefined],
  ])('stops downloading and never starts if it %s meanwhile', async (_, interrupt, outcome) => {
    const bench = preparingAgent({ startToCloseTimeoutMs: 5_000 });
    interrupt(bench);
    expect(bench.preparing.get('a')?.signal.aborted).toBe(true);
    await finish(bench);
    expect(endOf(bench)?.outcome).toBe(outcome);
    expect(bench.ordered).toEqual([]);
  });

  test('gives its command the whole timeout', async () => {
    const bench = preparingAgent({ startToCloseTimeoutMs: 5_000 });
    bench.timers.advance(4_000);
    await finish(bench);
    bench.timers.advance(4_000);
    expect(bench.sent.at(-1)).toMatchObject({ type: 'start', order: { timeoutMs: 5_000 } });
    expect(endOf(bench)).toBeUndefined();
  });

  test.each([
    ['still its own', [], ['a.1']],
    ['given to another', [REF], []],
  ])('asks the cluster first if its lease lapsed meanwhile: %s', async (_, outdated, ordered) => {
    const bench = preparingAgent();
    bench.nowMs += 60_000;
    await finish(bench);
    bench.agent.heard(bench.nowMs);
    expect([bench.ordered, bench.doubts]).toEqual([[], 1]);
    bench.openSession(outdated);
    bench.agent.heard(bench.nowMs + 1);
    expect(bench.ordered).toEqual(ordered);
  });

  test('is not given back for taking long, although it was prefetched', async () => {
    const bench = preparingAgent({}, true);
    bench.timers.advance(MAX_PREFETCH_WAIT_MS);
    await finish(bench);
    expect(bench.ordered).toEqual(['a.1']);
  });

  test('is reported as never started by the agent that replaces a dead one', () => {
    const next = new Bench(1, [...preparingAgent({ mode: 'atMostOnce' }).spooled]);
    expect(next.agent.held()).toEqual([REF]);
    expect(next.agent.isActive('a.1')).toBe(false);
    expect(endOf(next)).toMatchObject({ outcome: 'lost', errorType: 'notStarted' });
  });

  test('does not start before the report that it never started is gone from the disk', async () => {
    const bench = preparingAgent();
    jest.spyOn(bench.agent.modules.spool, 'put').mockResolvedValueOnce(false);
    await finish(bench);
    expect(bench.ordered).toEqual([]);
    expect(endOf(bench)).toMatchObject({ outcome: 'lost', message: 'its start could not be recorded on disk' });
  });
});
