import type { AssignJobs, Command, CommandReply } from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask, stopLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { aWorker, quiet, settled, TestState } from '../../testing/basics.spec-support.js';
import { LostDeclarer } from '../workers/lost-declarer.js';
import { WorkerEvictor } from '../workers/worker-evictor.js';
import { WorkerLiveness } from '../workers/worker-liveness.js';
import { MAX_PASS_BYTES, PlannerLoop } from './planner-loop.js';

interface Proposed {
  readonly command: Command;
  readonly resolve: (reply: CommandReply) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Runs the loop that assigns jobs to workers, with a real state machine, planner and heartbeat tracker. Commands that
 * the loop proposes take effect only when the test applies them.
 */
class TestLoop {
  readonly clock = new VirtualClock();
  readonly state = new TestState();
  /** Simulated time during which the process was paused, so that no timers fired. */
  pausedMs = 0;
  /** How far the planner's clock advances each time it is read. */
  msPerRead = 0;
  private readMs = 0;
  readonly liveness = new WorkerLiveness({
    monotonicMs: () => this.clock.nowMs + this.pausedMs,
    wallMs: () => this.clock.wallMs(),
  });
  readonly proposed: Proposed[] = [];
  readonly failedJobs = new Set<string>();
  readonly confirms: { resolve: () => void; reject: (error: Error) => void }[] = [];
  private readonly propose = (command: Command): Promise<CommandReply> =>
    new Promise((resolve, reject) => this.proposed.push({ command, resolve, reject }));
  readonly declarer = new LostDeclarer({
    liveness: this.liveness,
    view: this.state.machine,
    logger: quiet,
    confirm: () => new Promise<void>((resolve, reject) => this.confirms.push({ resolve, reject })),
    propose: this.propose,
  });
  readonly loop = new PlannerLoop({
    throttle: { allowed: () => Infinity, started: () => undefined },
    planner: new Planner({ failed: (_error, jobId) => this.failedJobs.add(jobId) }),
    liveness: this.liveness,
    declarer: this.declarer,
    evictor: new WorkerEvictor({ view: this.state.machine, clock: this.clock, logger: quiet, propose: this.propose }),
    view: this.state.machine,
    // Each read advances this clock by `msPerRead`, so that a test can make planning appear slow.
    clock: { monotonicMs: () => (this.readMs += this.msPerRead) },
    timers: this.clock,
    propose: this.propose,
  });

  open(workerId: string, capacity = 4): void {
    this.state.apply({ type: 'openAgentSession', worker: aWorker(workerId, { capacity }), held: [] });
    this.liveness.recordHeartbeat(workerId, 1);
  }

  get assigned(): number[] {
    return this.proposed.map(({ command }) => (command as AssignJobs).assignments?.length ?? 0);
  }

  /** Applies the oldest command that the planner has proposed, as if it had been committed to the replicated log. */
  async applyNext(): Promise<void> {
    const next = this.proposed.shift();
    if (next === undefined) throw new Error('nothing was proposed');
    next.resolve(this.state.apply(next.command).replies[0] as CommandReply);
    await settled();
  }

  /** Advances the time while the given workers send heartbeats. */
  async pass(durationMs: number, liveWorkerIds: readonly string[] = []): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      this.clock.advance(100);
      for (const workerId of liveWorkerIds) this.liveness.recordHeartbeat(workerId, 1);
      await settled();
    }
  }
}

describe('planner loop', () => {
  it('many wake-ups in one event loop turn cause one pass', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1');
    test.state.submit(3);
    for (let count = 0; count < 10; count += 1) test.loop.wake();
    await settled();
    expect(test.assigned).toEqual([3]);
  });

  it('a job that cannot be placed is reported, and the jobs behind it are assigned', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1');
    const [bad] = test.state.submit(1, { queue: 'bad' });
    test.state.submit(3);
    test.state.machine.queuePlacement = (queue) => {
      if (queue === 'bad') throw new Error('bug');
      return undefined;
    };
    test.loop.wake();
    await settled();
    expect([test.assigned, [...test.failedJobs]]).toEqual([[3], [bad]]);
  });

  it('neither a follower nor a former leader plans', async () => {
    const test = new TestLoop();
    test.open('w1');
    test.state.submit(1);
    test.loop.wake();
    await settled();
    startLeaderTask(test.loop);
    test.open('w1');
    stopLeaderTask(test.loop);
    stopLeaderTask(test.loop);
    await test.pass(1_000, ['w1']);
    expect(test.proposed).toEqual([]);
  });

  it('a ready job is assigned within 200 ms even without a wake-up', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1');
    test.state.submit(1);
    await test.pass(200);
    expect(test.assigned).toEqual([1]);
  });

  it('a worker gets no jobs until its first heartbeat', async () => {
    const test = new TestLoop();
    test.open('w1');
    startLeaderTask(test.loop);
    test.state.submit(1);
    await test.pass(1_000);
    expect(test.proposed).toEqual([]);
    if (test.liveness.recordHeartbeat('w1', 1)) test.loop.wake();
    await settled();
    expect(test.assigned).toEqual([1]);
  });

  it('at most four passes of a thousand are in flight; each applied pass makes room for the next', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1', 10_000);
    test.state.submit(6_500);
    test.loop.wake();
    await settled();
    await settled();
    expect(test.assigned).toEqual([1_000, 1_000, 1_000, 1_000]);
    await test.pass(1_000, ['w1']);
    expect(test.assigned).toHaveLength(4);
    for (let count = 0; count < 7; count += 1) await test.applyNext();
    expect(test.proposed).toEqual([]);
    expect(test.state.machine.counts()).toMatchObject({ ready: 0, assigned: 6_500 });
  });

  it('a slow pass is cut short, and the next pass continues where it stopped', async () => {
    const test = new TestLoop();
    test.msPerRead = 1;
    startLeaderTask(test.loop);
    test.open('w1', 10_000);
    test.state.submit(300);
    test.loop.wake();
    for (let turn = 0; turn < 5; turn += 1) await settled();
    expect(test.assigned).toEqual([32, 32, 32, 32]);
    for (let count = 0; count < 10; count += 1) await test.applyNext();
    expect(test.proposed).toEqual([]);
    expect(test.state.machine.counts()).toMatchObject({ ready: 0, assigned: 300 });
  });

  it('a pass takes only a few large jobs, and later passes take the rest', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1', 100);
    const payload = (fill: number) => Buffer.alloc(MAX_PASS_BYTES / 10, fill).toString('base64');
    for (let job = 0; job < 25; job += 1)
      test.state.submit(1, { task: { kind: 'handler', handler: 'noop', payload: payload(job) } });
    test.state.machine.prepareChanges(Infinity);
    test.loop.wake();
    for (let turn = 0; turn < 5; turn += 1) await settled();
    expect(test.assigned).toEqual([10, 10, 5]);
  });

  it('a plan that was refused is planned again', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1');
    test.state.submit(2);
    test.loop.wake();
    await settled();
    test.proposed.shift()?.reject(new Error('outcomeUnknown'));
    await settled();
    expect(test.assigned).toEqual([2]);
    expect(test.loop.passesInFlight).toBe(1);
  });

  it('passes in flight from an earlier leadership do not affect the next one, even when they settle later', async () => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1');
    test.state.submit(2);
    test.loop.wake();
    await settled();
    const old = test.proposed.shift();
    stopLeaderTask(test.loop);
    startLeaderTask(test.loop);
    test.liveness.recordHeartbeat('w1', 1);
    test.loop.wake();
    await settled();
    expect([test.assigned, test.loop.passesInFlight]).toEqual([[2], 1]);
    old?.reject(new Error('outcomeUnknown'));
    await settled();
    expect([test.assigned, test.loop.passesInFlight]).toEqual([[2], 1]);
  });
});

describe('declaring lost', () => {
  const assigned = async (jobs: number, lostAfterMs = 10_000): Promise<TestLoop> => {
    const test = new TestLoop();
    startLeaderTask(test.loop);
    test.open('w1', 20_000);
    for (let left = jobs; left > 0; left -= 1_000) {
      for (const jobId of test.state.submit(Math.min(left, 1_000), { lostAfterMs })) test.state.assign(jobId, 'w1');
    }
    return test;
  };

  it('P8: nothing is proposed before a quorum confirmed the leader after the silence was found', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(2_900);
    expect(test.confirms).toHaveLength(0);
    await test.pass(600);
    expect(test.confirms).toHaveLength(1);
    expect(test.proposed).toEqual([]);
    test.confirms[0]?.resolve();
    await settled();
    expect(test.proposed.map(({ command }) => command)).toEqual([
      {
        type: 'loseAttempts',
        attempts: [expect.objectContaining({ attempt: 1 })],
        reason: 'the worker was not heard for lostAfter',
      },
    ]);
  });

  it('P8: a leader that no quorum confirms declares nothing', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(4_000);
    test.confirms[0]?.reject(new Error('not leading'));
    await settled();
    expect(test.proposed).toEqual([]);
  });

  it('a worker whose heartbeat arrives during the confirmation keeps its work', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(4_000);
    test.liveness.recordHeartbeat('w1', 1);
    test.confirms[0]?.resolve();
    await settled();
    expect(test.proposed).toEqual([]);
  });

  it('a lost job is not reassigned to the silent worker, although the worker has free capacity now', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(3_200);
    test.confirms[0]?.resolve();
    await settled();
    await test.applyNext();
    await test.pass(2_000);
    expect(test.proposed).toEqual([]);
    test.liveness.recordHeartbeat('w1', 1);
    await test.pass(200);
    expect(test.assigned).toEqual([1]);
  });

  it('a leadership that ended during the confirmation declares nothing', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(4_000);
    stopLeaderTask(test.loop);
    test.confirms[0]?.resolve();
    await settled();
    expect(test.proposed).toEqual([]);
  });

  it('only one declaration is in flight at a time; a failed one is retried by the next check', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(5_000);
    expect(test.confirms).toHaveLength(1);
    test.confirms[0]?.resolve();
    await settled();
    await test.pass(1_000);
    expect(test.confirms).toHaveLength(1);
    test.proposed.shift()?.reject(new Error('outcomeUnknown'));
    await settled();
    await test.pass(200);
    expect(test.confirms).toHaveLength(2);
  });

  it('a leader that was paused for a minute starts no declaration when it resumes', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(1_000, ['w1']);
    test.pausedMs += 60_000;
    await test.pass(1_000);
    expect(test.confirms).toHaveLength(0);
  });

  it('a slow declaration does not count as a pause of the leader, so silence is still measured in full', async () => {
    const test = await assigned(1, 3_000);
    await test.pass(4_000);
    await test.pass(5_000);
    expect(test.liveness.silentForMs('w1')).toBe(9_000);
  });

  it('one check names no more lost attempts than a log entry may lose', async () => {
    const test = await assigned(2_500, 3_000);
    await test.pass(4_000);
    test.confirms[0]?.resolve();
    await settled();
    const sizes = test.proposed.map(({ command }) => (command.type === 'loseAttempts' ? command.attempts.length : 0));
    expect(sizes).toEqual([1_000]);
  });

  it('an idle silent worker is closed after ten seconds, but a job with a longer lostAfter keeps its worker online', async () => {
    const test = await assigned(1, 600_000);
    test.open('w2');
    await test.pass(9_800);
    expect(test.confirms).toHaveLength(0);
    await test.pass(400);
    test.confirms[0]?.resolve();
    await settled();
    expect(test.proposed.map(({ command }) => command)).toEqual([
      { type: 'closeWorker', workerId: 'w2', incarnation: 1, cause: 'lost' },
    ]);
  });
});
