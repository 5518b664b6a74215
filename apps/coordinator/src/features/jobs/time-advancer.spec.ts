import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask, stopLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { advance, quiet, settled, TestState } from '../../testing/basics.spec-support.js';
import { MAX_UNWRITTEN_ROWS, TimeAdvancer } from './time-advancer.js';

/**
 * Creates a `TimeAdvancer` with a real state machine. Each command that it proposes is applied with the virtual clock's
 * current time. If the test sets `log.refuses`, proposals fail instead.
 */
function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const proposed: number[] = [];
  const log = { refuses: false, stampOffsetMs: 0 };
  const advancer = new TimeAdvancer({
    workingMemory: { isCheckpointBehind: false },
    view: state.machine,
    clock,
    timers: clock,
    logger: quiet,
    propose: (command) => {
      proposed.push(clock.wallMs());
      if (log.refuses) return Promise.reject(new Error('no longer leading'));
      state.nowMs = clock.wallMs() + log.stampOffsetMs;
      const [reply] = state.apply(command).replies;
      // A real entry is never applied before `propose` has returned.
      queueMicrotask(() => advancer.wake());
      return Promise.resolve(reply as NonNullable<typeof reply>);
    },
  });
  /**
   * Submits one job for each delay. Then wakes the `TimeAdvancer` under test, as the coordinator does after it applies
   * a log entry.
   */
  const submit = (...delaysMs: readonly number[]) => {
    state.nowMs = clock.wallMs();
    const jobIds = delaysMs.flatMap((delayMs) => state.submit(1, { delayMs }));
    advancer.wake();
    return jobIds;
  };
  const stateOf = (jobId: string | undefined) => state.machine.job(jobId ?? '')?.state;
  return { clock, state, advancer, proposed, log, submit, stateOf };
}

describe('the time advancer of a leader', () => {
  it('advances the time within a millisecond of a due time, and not before', async () => {
    const { clock, advancer, proposed, submit, stateOf } = setUp();
    startLeaderTask(advancer);
    const startMs = clock.wallMs();
    const [early, late] = submit(1_500, 4_000);
    await advance(clock, 1_499, 1);
    expect(proposed).toEqual([]);
    await advance(clock, 1, 1);
    expect(proposed).toEqual([startMs + 1_500]);
    expect([stateOf(early), stateOf(late)]).toEqual(['ready', 'waiting']);
    await advance(clock, 2_600, 1);
    expect(proposed).toEqual([startMs + 1_500, startMs + 4_000]);
    expect(stateOf(late)).toBe('ready');
  });

  it('wakes up when a new entry makes something due sooner', async () => {
    const { clock, advancer, proposed, submit } = setUp();
    startLeaderTask(advancer);
    submit(900);
    await advance(clock, 100, 10);
    submit(50);
    await advance(clock, 50, 10);
    expect(proposed).toHaveLength(1);
  });

  it("wakes up when the log's time has jumped past the due time that it sleeps for", async () => {
    const { clock, state, advancer, submit, stateOf } = setUp();
    startLeaderTask(advancer);
    const [jobId] = submit(900);
    await advance(clock, 100, 10);
    state.nowMs = clock.wallMs() + 5_000;
    state.submit(1);
    advancer.wake();
    await advance(clock, 20, 10);
    expect(stateOf(jobId)).toBe('ready');
  });

  it('proposes immediately for overdue jobs when it becomes leader, and proposes nothing as a follower', async () => {
    const { clock, advancer, proposed, submit, stateOf } = setUp();
    const [jobId] = submit(100);
    await advance(clock, 1_000, 100);
    expect(proposed).toEqual([]);
    startLeaderTask(advancer);
    await settled();
    expect(stateOf(jobId)).toBe('ready');
    submit(100);
    stopLeaderTask(advancer);
    await advance(clock, 1_000, 100);
    expect(proposed).toHaveLength(1);
    expect(clock.pendingEvents).toBe(0);
  });

  it('proposes again immediately while more is due than one command handles, and otherwise waits 10 ms', async () => {
    const { clock, state, advancer, proposed } = setUp();
    state.nowMs = clock.wallMs();
    state.submit(700, { delayMs: 10 });
    await advance(clock, 10, 10);
    startLeaderTask(advancer);
    await settled();
    await settled();
    expect(proposed).toHaveLength(3);
    state.nowMs = clock.wallMs();
    state.submit(1, { delayMs: 1 });
    advancer.wake();
    await advance(clock, 9, 1);
    expect(proposed).toHaveLength(3);
    await advance(clock, 1, 1);
    expect(proposed).toHaveLength(4);
  });

  it('slows down, but goes on, while the checkpoint is far behind', async () => {
    const { clock, state, advancer, proposed } = setUp();
    state.nowMs = clock.wallMs();
    state.submit(700, { delayMs: 10 });
    const changedCount = jest.spyOn(state.machine, 'changedCount', 'get').mockReturnValue(MAX_UNWRITTEN_ROWS + 1);
    await advance(clock, 10, 10);
    startLeaderTask(advancer);
    await advance(clock, 200, 10);
    expect(proposed).toHaveLength(1);
    changedCount.mockRestore();
    await advance(clock, 100, 10);
    expect(proposed).toHaveLength(3);
  });

  it('retries shortly after a proposal fails', async () => {
    const { clock, advancer, proposed, log, submit, stateOf } = setUp();
    log.refuses = true;
    const [jobId] = submit(10);
    startLeaderTask(advancer);
    await advance(clock, 50, 10);
    expect(proposed).toHaveLength(1);
    log.refuses = false;
    await advance(clock, 100, 10);
    expect(proposed).toHaveLength(2);
    expect(stateOf(jobId)).toBe('ready');
  });

  it('uses the applied time when its own clock is behind', async () => {
    const { clock, state, advancer, proposed, stateOf } = setUp();
    // Put the state machine's time 5 s ahead of this node's clock, as if the previous leader's clock had been fast.
    state.nowMs = clock.wallMs() + 5_000;
    const [jobId] = state.submit(1, { delayMs: 0, runAtMs: state.nowMs + 100 });
    state.nowMs += 100;
    state.submit(1);
    startLeaderTask(advancer);
    await settled();
    expect(proposed).toHaveLength(1);
    expect(stateOf(jobId)).toBe('ready');
  });
});
