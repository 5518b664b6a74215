import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { aWorker, quiet, settled, TestState } from '../../testing/basics.spec-support.js';
import { WorkerEvictor } from './worker-evictor.js';

const DEADLINE_MS = 1;

/** Creates an evictor and a draining worker that runs one attempt for each of the given modes. */
function draining(modes: readonly ('oneLiveHolder' | 'atMostOnce')[], evictAtMs: number | undefined) {
  const state = new TestState();
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  state.apply({ type: 'openAgentSession', worker: aWorker('w1', { capacity: 9 }), held: [] });
  const jobIds = modes.flatMap((mode) => state.submit(1, { mode }));
  for (const jobId of jobIds) state.apply({ type: 'assignJobs', assignments: [state.assignment(jobId, 'w1')] });
  const scheduling = { type: 'setWorkerScheduling', workerId: 'w1', scheduling: 'draining' } as const;
  state.apply({ ...scheduling, evictAtMs, incarnation: undefined, reason: '' });
  const proposed: { command: Command; resolve: (reply: CommandReply) => void; reject: (error: Error) => void }[] = [];
  const clock = { nowMs: DEADLINE_MS };
  const evictor = new WorkerEvictor({
    view: state.machine,
    clock: { wallMs: () => clock.nowMs },
    logger: quiet,
    propose: (command) => new Promise((resolve, reject) => proposed.push({ command, resolve, reject })),
  });
  return { state, evictor, clock, proposed };
}

describe('the leader', () => {
  it('evicts a draining worker when its deadline has passed, and not again while the eviction is in flight', async () => {
    const { state, evictor, clock, proposed } = draining(['oneLiveHolder', 'atMostOnce'], DEADLINE_MS);
    clock.nowMs = DEADLINE_MS - 1;
    evictor.check();
    expect(proposed).toEqual([]);
    clock.nowMs = DEADLINE_MS;
    evictor.check();
    evictor.check();
    expect(proposed.map(({ command }) => command)).toEqual([{ type: 'evictWorker', workerId: 'w1' }]);
    const [reply] = state.apply({ type: 'evictWorker', workerId: 'w1' }).replies;
    expect(reply).toEqual({ type: 'workerEvicted', evicting: 1 });
    proposed[0]?.resolve(reply as CommandReply);
    await settled();
    // The remaining attempt is at-most-once, so it is allowed to finish.
    evictor.check();
    expect(proposed).toHaveLength(1);
  });

  it('retries an eviction that failed', async () => {
    const { evictor, proposed } = draining(['oneLiveHolder'], DEADLINE_MS);
    evictor.check();
    proposed[0]?.reject(new Error('no longer leading'));
    await settled();
    evictor.check();
    expect(proposed).toHaveLength(2);
  });

  it.each([
    ['without a deadline', ['oneLiveHolder'], undefined],
    ['that runs nothing', [], DEADLINE_MS],
    ['that runs only at-most-once jobs', ['atMostOnce'], DEADLINE_MS],
  ] as const)('leaves a draining worker %s alone', (_, modes, evictAtMs) => {
    const { evictor, clock, proposed } = draining(modes, evictAtMs);
    clock.nowMs = 1e12;
    evictor.check();
    expect(proposed).toHaveLength(0);
  });
});
