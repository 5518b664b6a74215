import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import type { ExecTask } from '@synod/jobs';
import { Bench, ENDED, processOf, ref, spec } from './agent-bench.spec-support.js';

const GIVEN_BACK = { outcome: 'ATTEMPT_STATE_LOST', errorType: 'notStarted' };
const RECALLABLE = { prefetched: true, recallable: true };

/** Returns an agent of capacity 1 that runs j1, and has prefetched j2 to j5. */
function busyAgent(prefetchedSpec = spec()): Bench {
  const bench = new Bench(1);
  bench.agent.heard(bench.nowMs);
  bench.agent.assigned([{ ref: ref('j1', 1), spec: spec() }]);
  bench.agent.assigned([2, 3, 4, 5].map((n) => ({ ref: ref(`j${n}`, n), spec: prefetchedSpec, ...RECALLABLE })));
  return bench;
}

const givenBack = (...jobIds: string[]) => jobIds.map((jobId) => ({ jobId, end: GIVEN_BACK }));

describe('an agent that answers recalls', () => {
  test('gives back its waiting attempts at once, and hurries the start of one that the guard has', () => {
    const bench = busyAgent();
    bench.agent.guardEnded('j1.1', ENDED);
    bench.agent.recalled();
    expect(bench.agent.outbox.next()?.reports).toMatchObject([{ jobId: 'j1' }, ...givenBack('j3', 'j4', 'j5')]);
    expect(bench.hurried).toEqual(['j2.1']);
    bench.agent.guardEnded('j2.1', ENDED);
    expect(bench.ordered).toEqual(['j1.1', 'j2.1']);
  });

  test('gives back an attempt whose files it is preparing, and prepares no other in its place', async () => {
    const task: ExecTask = { ...(spec().task as ExecTask), files: [{ sha256: 'ab'.repeat(32), paths: [] }] };
    const bench = busyAgent(spec({ task }));
    bench.agent.guardEnded('j1.1', ENDED);
    bench.agent.recalled();
    bench.preparing.get('j2')?.finish();
    await turnOfEventLoop();
    expect(bench.agent.outbox.next()?.reports.slice(1)).toMatchObject(givenBack('j2', 'j3', 'j4', 'j5'));
    expect([...bench.preparing.keys()]).toEqual(['j2']);
    expect(bench.ordered).toEqual(['j1.1']);
  });

  test.each<[string, (bench: Bench) => void]>([
    ['cancelled', ({ agent }) => agent.cancelled([ref('j2', 2)])],
    ['evicted', ({ agent }) => agent.evicted([ref('j2', 2)])],
    ['drained', ({ agent }) => agent.drain()],
  ])('says that a waiting attempt never started when it is %s', (_, act) => {
    const bench = busyAgent();
    act(bench);
    expect(bench.spooled.get('j2.1')?.report?.end).toMatchObject({ outcome: 'lost', errorType: 'notStarted' });
  });

  test('runs a job whose attempt number comes back before the report of the recall is acknowledged', () => {
    const bench = busyAgent();
    const { agent } = bench;
    agent.recalled();
    const answer = agent.outbox.next();
    agent.assigned([{ ref: ref('j2', 6), spec: spec() }]);
    agent.guardEnded('j1.1', ENDED);
    agent.guardEnded('j2.1', ENDED);
    agent.outbox.acknowledged(answer?.sequence ?? 0);
    expect(bench.ordered).toEqual(['j1.1', 'j2.1']);
    expect(agent.held()).toEqual([ref('j1', 1), ref('j2', 6)]);
    expect(bench.spooled.get('j2.1')).toMatchObject({ ref: ref('j2', 6), report: { end: { outcome: 'succeeded' } } });
  });

  test('takes over a running attempt after a restart, although its spool has the recalled one of that number', async () => {
    const earlier = busyAgent();
    earlier.agent.recalled();
    const { agent } = new Bench(
      1,
      [...earlier.spooled].filter(([key]) => key === 'j2.1'),
    );
    const process = processOf(ref('j2', 6));
    await agent.guardWelcomed([{ ...process, process, ending: null }]);
    expect(agent.held()).toEqual([ref('j2', 6)]);
    expect(agent.running).toBe(1);
  });
});
