import { VirtualClock } from '@synod/testkit';
import { aWorker, TestState } from '../../testing/basics.spec-support.js';
import { WorkerLiveness } from './worker-liveness.js';

function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  const liveness = new WorkerLiveness(clock);
  liveness.reset();
  const run = (durationMs: number): void => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 200) {
      clock.advance(Math.min(200, durationMs - passedMs));
      liveness.tick(state.machine);
    }
  };
  const open = (workerId: string): void => {
    state.apply({ type: 'openAgentSession', worker: aWorker(workerId), held: [] });
  };
  return { clock, state, liveness, run, open };
}

describe('worker liveness', () => {
  it('remembers the load that a worker last reported, and forgets it on reset', () => {
    const { liveness } = setUp();
    const load = { running: 3, loadPerProcessor: 0.5, freeMemoryBytes: 1_000 };
    expect(liveness.loadOf('w1')).toBeUndefined();
    liveness.recordHeartbeat('w1', 1, load);
    liveness.recordHeartbeat('w1', 1);
    expect(liveness.loadOf('w1')).toEqual(load);
    liveness.reset();
    expect(liveness.loadOf('w1')).toBeUndefined();
  });

  it('a worker is eligible only if its heartbeats come from the incarnation of its session', () => {
    const { liveness } = setUp();
    liveness.recordHeartbeat('w1', 2);
    expect([1, 2].map((incarnation) => liveness.eligible('w1', incarnation))).toEqual([false, true]);
  });

  it('measures silence from its own creation until it is reset, as in a held cluster', () => {
    const clock = new VirtualClock();
    clock.advance(3_600_000);
    const liveness = new WorkerLiveness(clock);
    clock.advance(5);
    expect(liveness.silentForMs('w1')).toBe(5);
  });

  it('a worker is eligible from its first heartbeat until it has been silent for the minimum lostAfter', () => {
    const { clock, liveness } = setUp();
    expect(liveness.eligible('w1', 1)).toBe(false);
    expect(liveness.recordHeartbeat('w1', 1)).toBe(true);
    expect(liveness.recordHeartbeat('w1', 1)).toBe(false);
    clock.advance(2_999);
    expect(liveness.eligible('w1', 1)).toBe(true);
    clock.advance(1);
    expect(liveness.eligible('w1', 1)).toBe(false);
    expect(liveness.recordHeartbeat('w1', 1)).toBe(true);
  });

  it('a disconnected worker gets no new work until its next heartbeat, and its silence is measured as before', () => {
    const { clock, liveness } = setUp();
    liveness.recordHeartbeat('w1', 2);
    clock.advance(100);
    liveness.disconnected('w1', 1);
    expect(liveness.eligible('w1', 2)).toBe(true);
    liveness.disconnected('w1', 2);
    expect([liveness.eligible('w1', 2), liveness.silentForMs('w1')]).toEqual([false, 100]);
    expect(liveness.recordHeartbeat('w1', 2)).toBe(true);
  });

  it('heartbeats of an older incarnation are ignored', () => {
    const { clock, liveness } = setUp();
    liveness.recordHeartbeat('w1', 2);
    clock.advance(500);
    expect(liveness.recordHeartbeat('w1', 1)).toBe(false);
    expect(liveness.silentForMs('w1')).toBe(500);
  });

  it('a new leader measures silence from the time when it became leader', () => {
    const { clock, liveness, state, open, run } = setUp();
    open('w1');
    clock.advance(60_000);
    liveness.reset();
    run(9_800);
    expect(liveness.findLost(state.machine).workers).toEqual([]);
    run(200);
    expect(liveness.findLost(state.machine).workers).toEqual([{ workerId: 'w1', incarnation: 1 }]);
  });

  it('a leader that was paused does not count the pause as silence, even for workers without a heartbeat so far', () => {
    const { clock, liveness, state, open, run } = setUp();
    open('w1');
    open('w2');
    liveness.recordHeartbeat('w1', 1);
    run(1_000);
    clock.advance(60_000);
    run(200);
    expect(liveness.silentForMs('w1')).toBeLessThanOrEqual(1_400);
    expect(liveness.silentForMs('w2')).toBeLessThanOrEqual(1_400);
    expect(liveness.findLost(state.machine)).toEqual({ attempts: [], workers: [] });
  });

  it('an attempt is lost after its job’s lostAfter; the worker stays online until all its attempts are lost', () => {
    const { liveness, state, open, run } = setUp();
    open('w1');
    const [quick = ''] = state.submit(1, { lostAfterMs: 3_000 });
    const [patient = ''] = state.submit(1, { lostAfterMs: 60_000 });
    state.assign(quick, 'w1');
    state.assign(patient, 'w1');
    run(2_800);
    expect(liveness.findLost(state.machine).attempts).toEqual([]);
    run(200);
    expect(liveness.findLost(state.machine).attempts).toEqual([state.refOf(quick)]);
    run(20_000);
    expect(liveness.findLost(state.machine).workers).toEqual([]);
    run(40_000);
    expect(liveness.findLost(state.machine).workers).toEqual([{ workerId: 'w1', incarnation: 1 }]);
  });

  it('records of ids that are not online workers are dropped when there are many', () => {
    const { liveness, open, run } = setUp();
    open('w1');
    liveness.recordHeartbeat('w1', 1);
    for (let index = 0; index < 5_000; index += 1) liveness.recordHeartbeat(`stranger-${String(index)}`, 1);
    run(200);
    expect(liveness.size).toBe(1);
    expect(liveness.eligible('w1', 1)).toBe(true);
  });
});
