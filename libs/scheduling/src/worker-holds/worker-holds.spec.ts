import { featureLabels, offerLabels, restoreJobsStateMachine } from '@synod/jobs';
import type { JobSpec, Resources } from '@synod/jobs';
import { Scene } from '../explain/scene.spec-support.js';
import { Planner } from '../planner.js';
import { everyone } from '../planner.spec-support.js';
import { HOLD_AFTER_MS, HoldPlanner } from './hold-planner.js';
import { MAX_BACKFILL_SKIPS } from './hold-round.js';
import { FIRST_STALL_TIMEOUT_MS } from './stalls.js';

const SMALL = { resources: { cpu: 1 } };
const LARGE = { resources: { cpu: 4 } };

/** A cluster whose leader plans assignments and reviews holds. */
class HoldScene extends Scene {
  private readonly holds = new HoldPlanner(this.machine, () => this.nowMs);
  private readonly planner = new Planner({ holds: this.holds });

  constructor() {
    super(false);
  }

  /** Adds a worker, and starts the given jobs on it. */
  addWorker(workerId: string, running: readonly Partial<JobSpec>[], offers: Resources = { cpu: 4 }): this {
    const labels = { ...offerLabels(offers), ...featureLabels(['prefetch']), name: workerId };
    this.open(workerId, { capacity: 8, labels });
    for (const spec of running) this.submitOne({ ...spec, workerLabels: { name: workerId } });
    this.settle();
    return this;
  }

  override settle(): void {
    const plan = this.planner.plan(this.machine, this.isReachable, 1_000);
    if (plan.length > 0) expect(this.assign(plan)).toBe(0);
    this.planner.settled(plan);
  }

  /** Lets time pass without a log entry, and then reviews the holds. */
  pass(durationMs: number): void {
    this.settle();
    this.nowMs += durationMs;
    const command = this.holds.review(this.isReachable);
    if (command !== undefined) expect(this.command(command).type).toBe('workerHoldsSet');
    this.settle();
    this.machine.checkInvariants();
  }

  /** Submits a large job, and waits until a worker may be held for it. */
  awaitHold(changes: Partial<JobSpec> = {}): string {
    const jobId = this.submitOne({ ...LARGE, ...changes });
    this.pass(HOLD_AFTER_MS);
    return jobId;
  }

  /** Submits a job, and returns its state after one round. */
  tryJob(spec: Partial<JobSpec>): string | undefined {
    const jobId = this.submitOne(spec);
    this.settle();
    return this.state(jobId);
  }

  changeLeader(): void {
    this.holds.reset();
    this.planner.reset();
  }

  /** The id of the job for which each worker is held. */
  get held(): Record<string, string> {
    return Object.fromEntries(this.machine.workerHolds.inForce().map(({ hold }) => [hold.workerId, hold.jobId]));
  }
}

const timed = (startToCloseTimeoutMs: number) => ({ ...SMALL, startToCloseTimeoutMs });
const oneWorker = () => new HoldScene().addWorker('w1', [SMALL, SMALL]);
const twoWorkers = () => oneWorker().addWorker('w2', [SMALL, SMALL, SMALL]);

/** Ends the attempts on w1 one by one, and returns how many it took until the job was assigned. */
function endsUntilAssigned(scene: HoldScene, jobId: string): number {
  let ends = 0;
  for (; scene.state(jobId) === 'ready' && ends < 50; ends += 1) {
    scene.finishAll('w1', 1);
    scene.pass(1_000);
  }
  return ends;
}

describe('a large job', () => {
  it('starts without a hold if a worker has room', () => {
    const scene = new HoldScene().addWorker('w1', []);
    expect(scene.state(scene.awaitHold())).toBe('assigned');
    expect(scene.held).toEqual({});
  });

  it('gets one worker after 3 s, and the unchanged hold costs no more log entries', () => {
    const scene = twoWorkers();
    const large = scene.submitOne(LARGE);
    scene.submitOne({ ...LARGE, queue: 'other' });
    scene.pass(2_999);
    expect(scene.held).toEqual({});
    scene.pass(1);
    const slot = scene.machine.appliedSlot;
    scene.pass(10_000);
    expect(scene.held).toEqual({ w1: large });
    expect(scene.machine.appliedSlot).toBe(slot);
  });

  it('starts when the running jobs have ended, ahead of a backlog of small jobs', () => {
    const scene = oneWorker();
    scene.submit(200, SMALL);
    const large = scene.awaitHold({ priority: 1 });
    expect(endsUntilAssigned(scene, large)).toBe(4);
    expect(scene.machine.workerHolds.stored().map(({ jobId }) => jobId)).not.toContain(large);
  });

  it('starts although small jobs keep its queue at the concurrency limit', () => {
    const scene = oneWorker();
    scene.setQueue({ maxRunning: 3 });
    scene.submit(200, SMALL);
    const large = scene.awaitHold({ priority: 1 });
    expect(scene.held).toEqual({});
    expect(endsUntilAssigned(scene, large)).toBe(3);
  });

  it('starts although the turns of keys keep changing which large job is first', () => {
    const scene = oneWorker();
    scene.setQueue({ fair: true });
    const large = ['a', 'b'].map((limitKey) => scene.submitOne({ ...LARGE, limitKey }));
    for (const limitKey of ['a', 'b']) scene.submit(100, { ...SMALL, limitKey });
    for (const jobId of large) expect(endsUntilAssigned(scene, jobId)).toBeLessThan(20);
  });

  it('gets the worker that timeouts free soonest', () => {
    const scene = oneWorker()
      .addWorker('w2', [timed(5_000), timed(50_000)])
      .addWorker('w3', [timed(20_000), timed(20_000), timed(30_000)]);
    const large = scene.awaitHold();
    expect(scene.held).toEqual({ w3: large });
  });

  it('otherwise gets the worker with the least to release', () => {
    const scene = new HoldScene().addWorker('w1', [{ resources: { cpu: 3 } }]).addWorker('w2', [SMALL, SMALL]);
    const large = scene.awaitHold();
    expect(scene.held).toEqual({ w2: large });
  });

  it('gets no worker while an earlier job waits for the same workers', () => {
    const scene = oneWorker();
    scene.submit(20);
    scene.awaitHold();
    expect(scene.held).toEqual({});
  });

  it('is not blocked by a job that fits nowhere, or by a job in another pool', () => {
    const scene = twoWorkers();
    scene.submitOne({ resources: { cpu: 64 }, priority: 9 });
    const first = scene.submitOne({ ...LARGE, workerLabels: { name: 'w1' } });
    const second = scene.awaitHold({ workerLabels: { name: 'w2' } });
    expect(scene.held).toEqual({ w1: first, w2: second });
  });
});

describe('a held worker', () => {
  it('takes a smaller job only if its timeout ends in time, by the clock of the leader', () => {
    const scene = new HoldScene().addWorker('w1', [timed(30_000)]);
    scene.awaitHold();
    expect([SMALL, timed(27_001), timed(27_000)].map((spec) => scene.tryJob(spec))).toEqual([
      'ready',
      'ready',
      'assigned',
    ]);
    const late = scene.submitOne(timed(27_000));
    scene.nowMs += 1;
    scene.settle();
    expect(scene.state(late)).toBe('ready');
  });

  it('takes no smaller job if no timeout says when it is free', () => {
    const scene = oneWorker();
    scene.awaitHold();
    expect(scene.tryJob(timed(1))).toBe('ready');
  });

  it('makes the planner search only a bounded part of the backlog for a short job', () => {
    const scene = new HoldScene().addWorker('w1', [timed(30_000)]);
    scene.awaitHold();
    scene.submit(MAX_BACKFILL_SKIPS, SMALL);
    expect(scene.tryJob(timed(1))).toBe('assigned');
    scene.submitOne(SMALL);
    expect(scene.tryJob(timed(1))).toBe('ready');
  });

  it('takes jobs that leave all that the large job needs', () => {
    const needsGpu = { resources: { gpu: 1, cpu: 1 } };
    const scene = new HoldScene().addWorker('w1', [needsGpu], { gpu: 1, cpu: 3 });
    scene.awaitHold(needsGpu);
    expect([{}, SMALL, SMALL].map((spec) => scene.tryJob(spec))).toEqual(['assigned', 'assigned', 'ready']);
  });

  it('goes to an equally large job that has come ahead in the order', () => {
    const scene = oneWorker();
    const older = scene.submitOne({ ...LARGE, delayMs: HOLD_AFTER_MS });
    scene.awaitHold();
    scene.command({ type: 'advanceTime' });
    expect(endsUntilAssigned(scene, older)).toBe(2);
  });

  it('takes a job of a higher priority, unless its queue caps that priority', () => {
    const scene = oneWorker();
    scene.setQueue({ maxPriority: 0 }, 'capped');
    scene.awaitHold();
    expect(scene.tryJob({ ...SMALL, priority: 1, queue: 'capped' })).toBe('ready');
    expect(scene.tryJob({ ...SMALL, priority: 1 })).toBe('assigned');
  });

  it('prefetches nothing, even for a job that comes first', () => {
    const scene = oneWorker();
    const large = scene.awaitHold();
    scene.submit(10, { priority: 1 });
    const prefetch = {
      kindOf: () => 'short',
      kindOfSubmission: () => 'short',
      allows: () => true,
      depths: () => new Map([['w1', 4]]),
    };
    const plan = () => new Planner({ prefetch }).plan(scene.machine, everyone, 99);
    expect(plan()).toHaveLength(6);
    scene.command({ type: 'cancelJob', jobId: large, reason: '' });
    expect(plan()).toHaveLength(10);
  });
});

describe('a hold', () => {
  it('stays when weights put another job first, and yields to a higher priority', () => {
    const scene = twoWorkers();
    const large = scene.awaitHold();
    scene.setQueue({ weight: 5 }, 'idle');
    scene.awaitHold({ queue: 'idle' });
    expect(scene.held).toEqual({ w1: large });
    const urgent = scene.awaitHold({ priority: 1 });
    expect(scene.held).toEqual({ w1: urgent });
  });

  it('moves after a minute without progress, ends, and returns for longer when an attempt ends', () => {
    const scene = twoWorkers();
    const large = scene.awaitHold();
    scene.pass(FIRST_STALL_TIMEOUT_MS - 1);
    expect(scene.held).toEqual({ w1: large });
    scene.pass(1);
    expect(scene.held).toEqual({ w2: large });
    scene.pass(2 * FIRST_STALL_TIMEOUT_MS);
    scene.pass(3_600_000);
    expect(scene.held).toEqual({});
    scene.finishAll('w2', 1);
    scene.pass(0);
    expect(scene.machine.workerHolds.stored()).toMatchObject([{ workerId: 'w2', stallTimeoutMs: 240_000 }]);
  });

  it('stays while attempts keep ending', () => {
    const scene = twoWorkers();
    const large = scene.awaitHold();
    scene.pass(FIRST_STALL_TIMEOUT_MS - 1);
    scene.finishAll('w1', 1);
    scene.pass(0);
    scene.pass(FIRST_STALL_TIMEOUT_MS - 1);
    expect(scene.held).toEqual({ w1: large });
  });

  it.each<[string, (scene: HoldScene) => void]>([
    ['has left', (scene) => scene.close('w1')],
    ['is cordoned', (scene) => scene.schedule('w1', 'cordoned')],
    ['is unreachable', (scene) => scene.silent.add('w1')],
  ])('moves off a worker that %s', (_, remove) => {
    const scene = twoWorkers();
    const large = scene.awaitHold();
    remove(scene);
    expect(scene.explain(large)?.summary).not.toContain('held');
    scene.pass(0);
    expect(scene.held).toEqual({ w2: large });
  });

  it.each<[string, (scene: HoldScene) => void]>([
    ['is paused', (scene) => scene.command({ type: 'pauseQueue', queue: 'default', paused: true, reason: '' })],
    ['is full', (scene) => scene.setQueue({ maxRunning: 1 })],
    ['limits its key', (scene) => scene.setQueue({ maxRunningPerKey: 1 })],
  ])('keeps nothing free once the queue of its job %s', (_, holdBack) => {
    const scene = new HoldScene().addWorker('w1', [{ ...SMALL, limitKey: 'k' }]);
    scene.awaitHold({ limitKey: 'k' });
    holdBack(scene);
    expect(scene.tryJob({ ...SMALL, queue: 'other' })).toBe('assigned');
    const next = scene.awaitHold({ queue: 'other' });
    expect(scene.held).toEqual({ w1: next });
  });

  it('survives a change of leader and a checkpoint', () => {
    const scene = oneWorker();
    const large = scene.awaitHold();
    const { machine } = scene;
    const before = machine.workerHolds.stored();
    scene.changeLeader();
    scene.pass(1);
    expect(scene.held).toEqual({ w1: large });
    const restored = restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash());
    expect(restored.workerHolds.stored()).toEqual(before);
  });

  it('is explained to its job, and to the jobs that it keeps off', () => {
    const scene = oneWorker();
    const large = scene.awaitHold();
    const small = scene.submitOne(SMALL);
    expect(scene.explain(large)?.summary).toContain('w1 is held for it (the hold moves or ends after 1m');
    expect(scene.codes(small)).toEqual(['workerHeld']);
    expect(scene.explain(small)?.summary).toContain(`w1 is held for ${large}`);
    expect(scene.codes(scene.submitOne({ ...SMALL, priority: 1 }))).toEqual([]);
  });

  it("doesn't name its job to a caller who can't read that job's queue", () => {
    const scene = oneWorker();
    const large = scene.awaitHold();
    const small = scene.submitOne({ ...SMALL, queue: 'mail' });
    expect(scene.explain(small)?.summary).toContain(`w1 is held for ${large}`);
    expect(scene.explain(small, (queue) => queue === 'mail')?.summary).toContain('w1 is held for another job');
  });
});
