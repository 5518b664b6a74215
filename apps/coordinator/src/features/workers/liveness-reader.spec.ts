import type { WorkerHeard } from '@synod/contracts';
import { VirtualClock } from '@synod/testkit';
import { aWorker, settled, TestState } from '../../testing/basics.spec-support.js';
import { LivenessReader } from './liveness-reader.js';
import { WorkerLiveness } from './worker-liveness.js';

const LOAD = { running: 3, loadPerProcessor: 0.5, freeMemoryBytes: 1_024 };
const FROM_LEADER: WorkerHeard = { workerId: 'w1', heardAgoMs: 40, eligible: true, load: LOAD };

function setUp(serving: boolean, askLeader: () => Promise<readonly WorkerHeard[]>) {
  const clock = new VirtualClock();
  const state = new TestState();
  const liveness = new WorkerLiveness(clock);
  for (const workerId of ['w1', 'w2']) state.apply({ type: 'openAgentSession', worker: aWorker(workerId), held: [] });
  state.apply({ type: 'closeWorker', workerId: 'w2', incarnation: 1, cause: 'left' });
  liveness.recordHeartbeat('w1', 1, LOAD);
  clock.advance(120);
  const modules = { view: state.machine, liveness, timers: clock, serving: () => serving, askLeader };
  return { clock, liveness, reader: new LivenessReader(modules) };
}

describe('liveness reader', () => {
  it('answers locally on the leader, for online workers only', async () => {
    const { reader } = setUp(true, () => Promise.reject(new Error('asked itself')));
    const w1 = { workerId: 'w1', heardAgoMs: 120, eligible: true, load: LOAD };
    expect([...(await reader.ask()).values()]).toEqual([w1]);
    expect([...(await reader.ask('w1')).keys()]).toEqual(['w1']);
    expect([...(await reader.ask('w2')).keys()]).toEqual([]);
    expect([...(await reader.ask('stranger')).keys()]).toEqual([]);
  });

  it('reports a worker as silent to a new leader only once its first heartbeat is overdue', () => {
    const { clock, liveness, reader } = setUp(true, () => Promise.reject(new Error('asked itself')));
    liveness.reset();
    clock.advance(2_999);
    expect(reader.known('w1')).toMatchObject([{ eligible: true }]);
    clock.advance(1);
    expect(reader.known('w1')).toMatchObject([{ eligible: false }]);
  });

  it('asks the leader when it runs on a follower', async () => {
    const { reader } = setUp(false, () => Promise.resolve([FROM_LEADER]));
    expect((await reader.ask()).get('w1')).toEqual(FROM_LEADER);
  });

  it('returns nothing when there is no leader or the leader does not answer in time', async () => {
    expect((await setUp(false, () => Promise.reject(new Error('no link'))).reader.ask()).size).toBe(0);
    const { clock, reader } = setUp(false, () => new Promise(() => undefined));
    const answer = reader.ask();
    await settled();
    clock.advance(1_000);
    expect((await answer).size).toBe(0);
  });
});
