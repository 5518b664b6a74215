import { featureLabels, MAX_FEATURE_LEVEL, maxNeighboursOf } from '@synod/jobs';
import type { ExecTask, JobSpec, ProposedAssignment } from '@synod/jobs';
import { explainJob } from './explain/explain.js';
import { Planner } from './planner.js';
import { aSpec, Cluster, everyone } from './planner.spec-support.js';
import { HOLD_AFTER_MS, HoldPlanner } from './worker-holds/hold-planner.js';
import { FIRST_STALL_TIMEOUT_MS } from './worker-holds/stalls.js';

const NO_TEXTS = { signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };

/** A cluster whose leader plans, prefetches and holds workers. The state machine must accept each of its plans. */
class IsolationScene extends Cluster {
  private readonly holds = new HoldPlanner(this.machine, () => this.nowMs);
  readonly planner = new Planner({
    holds: this.holds,
    prefetch: {
      kindOf: (jobId) => (this.machine.prefetching.suits(jobId) ? 'short' : undefined),
      allows: (jobId, workerId) => this.machine.prefetching.allows(jobId, workerId),
      kindOfSubmission: () => 'short',
      depths: () => new Map([['w1', 2]]),
    },
  });

  constructor(capacities: Readonly<Record<string, number>>, level = MAX_FEATURE_LEVEL) {
    super();
    this.command({ type: 'setFeatureLevel', level });
    for (const [workerId, capacity] of Object.entries(capacities)) this.open(workerId, { capacity });
  }

  settle(): void {
    const plan = this.planner.plan(this.machine, everyone, 1_000);
    if (plan.length > 0) expect(this.assign(plan)).toBe(0);
    this.planner.settled(plan);
    this.machine.checkInvariants();
  }

  /** Lets time pass, and reviews the holds. */
  pass(durationMs: number): void {
    this.settle();
    this.nowMs += durationMs;
    const command = this.holds.review(everyone);
    if (command !== undefined) this.command(command);
    this.settle();
  }

  /** Submits a job that has lost attempts on a worker which has left since. The job is ready. */
  submitAfterLosses(losses: number, changes: Partial<JobSpec> = {}): string {
    const [jobId = ''] = this.submit(1, { maxLostAttempts: 10, ...changes });
    for (let loss = 0; loss < losses; loss += 1) {
      this.open('gone', { labels: changes.workerLabels ?? {} });
      expect(this.assign([this.proposal(jobId, 'gone')])).toBe(0);
      this.close('gone');
      this.waitLong();
    }
    return jobId;
  }

  proposal(jobId: string, workerId: string): ProposedAssignment {
    return { jobId, jobRevision: this.job(jobId)?.revision ?? 0, workerId, workerIncarnation: 1 };
  }

  /** Reports the worker's attempts as lost, and lets their back-offs pass, as during a slow restart. */
  crash(workerId: string, causedByHost = false): void {
    const end = { outcome: 'lost', exitCode: undefined, ...NO_TEXTS } as const;
    const ending = { startedAtMs: 1_000, finishedAtMs: 1_000, end, ...(causedByHost && { causedByHost }) };
    const reports = this.machine
      .activeAttempts(workerId)
      .map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken, ...ending }));
    this.command({ type: 'reportAttempts', workerId, incarnation: 1, reports });
    this.waitLong();
  }

  jobsOn(workerId: string): string[] {
    return this.machine.activeAttempts(workerId).map(({ jobId }) => jobId);
  }

  explain(jobId: string, mayReadQueue: (queue: string) => boolean = () => true) {
    return explainJob(Object.assign(Object.create(this.machine) as typeof this.machine, { mayReadQueue }), jobId);
  }

  get heldWorkers(): string[] {
    return this.machine.workerHolds.inForce().map(({ hold }) => hold.workerId);
  }
}

/** Runs jobs on one worker, which the culprit kills whenever it runs. Returns the positions of the jobs that fail. */
function failuresBeside(culprit: number, jobs: number, maxLostAttempts: number, level?: number): number[] {
  const scene = new IsolationScene({ w1: jobs }, level);
  const jobIds = scene.submit(jobs, { maxLostAttempts });
  for (scene.settle(); scene.jobsOn('w1').length > 0; scene.settle()) {
    if (scene.jobsOn('w1').includes(jobIds[culprit] ?? '')) scene.crash('w1');
    else scene.finishAll('w1');
  }
  expect(scene.machine.counts()).toMatchObject({ waiting: 0, ready: 0 });
  return jobIds.flatMap((jobId, index) => (scene.job(jobId)?.state === 'failed' ? [index] : []));
}

describe('a job that kills its worker', () => {
  it.each([3, 4, 5, 10, 30])('a culprit with maxLostAttempts %i fails alone, wherever it is in the line', (limit) => {
    for (const culprit of [0, 17, 39]) expect(failuresBeside(culprit, 40, limit)).toEqual([culprit]);
  });

  it('below feature level 19, a culprit takes all its neighbours with it', () => {
    expect(failuresBeside(0, 10, 10, 18)).toHaveLength(10);
  });

  it.each([
    [1, [undefined]],
    [2, [undefined, undefined]],
    [3, [undefined, undefined, 0]],
    [4, [undefined, undefined, 1, 0]],
    [10, [...Array<undefined>(5).fill(undefined), 8, 4, 2, 1, 0]],
    [14, [...Array<undefined>(7).fill(undefined), 8, 4, 2, 1, 0, 0, 0]],
    [1_000, [...Array<undefined>(10).fill(undefined), 8, 4, 2, 1, 0, 0, 0]],
  ])('with maxLostAttempts %i, the attempts may have %j neighbours', (limit, neighbours) => {
    expect(neighbours.map((_, losses) => maxNeighboursOf(losses, limit))).toEqual(neighbours);
  });

  it('losses that the host caused make no job a suspect', () => {
    const scene = new IsolationScene({ w1: 4 });
    scene.submit(4, { maxLostAttempts: 3 });
    for (let crash = 0; crash < 5; crash += 1) {
      scene.settle();
      expect(scene.jobsOn('w1')).toHaveLength(4);
      scene.crash('w1', true);
    }
  });
});

describe('the placement of suspects', () => {
  it('suspects fill one worker before they take another, and ordinary jobs get the rest', () => {
    const scene = new IsolationScene({ w1: 10, w2: 10, w3: 10 });
    const suspects = Array.from({ length: 5 }, () => scene.submitAfterLosses(7));
    const others = scene.submit(10);
    scene.settle();
    const groups = ['w1', 'w2', 'w3'].map((workerId) => scene.jobsOn(workerId));
    expect(groups).toEqual(expect.arrayContaining([suspects.slice(0, 3), suspects.slice(3), others]));
  });

  it('a suspect without a worker holds up no later job of its class', () => {
    const scene = new IsolationScene({ w1: 4 });
    scene.submit(1);
    scene.settle();
    const suspect = scene.submitAfterLosses(9);
    scene.submit(3, { maxLostAttempts: 10 });
    scene.settle();
    expect(scene.jobsOn('w1')).toHaveLength(4);
    expect(scene.job(suspect)?.state).toBe('ready');
  });

  it('a worker is closed to plans and submissions while the assignment of its suspect is in flight', () => {
    const scene = new IsolationScene({ w1: 4 });
    scene.submitAfterLosses(9);
    expect(scene.planner.plan(scene.machine, everyone, 10)).toHaveLength(1);
    expect(scene.planner.planSubmission(scene.machine, everyone, aSpec({}))).toBeUndefined();
    scene.submit(1);
    expect(scene.planner.plan(scene.machine, everyone, 10)).toEqual([]);
  });

  it('a full worker prefetches nothing beside a suspect, even if a leader proposes that', () => {
    const scene = new IsolationScene({});
    scene.open('w1', { capacity: 1, labels: featureLabels(['recalls']) });
    const suspect = scene.submitAfterLosses(9);
    scene.settle();
    expect(scene.planner.planSubmission(scene.machine, everyone, aSpec({}))).toBeUndefined();
    const [other = ''] = scene.submit(1);
    scene.settle();
    expect(scene.assign([{ ...scene.proposal(other, 'w1'), prefetch: true }])).toBe(1);
    expect(scene.jobsOn('w1')).toEqual([suspect]);
  });

  it('a refill gives the worker of a finishing suspect to ordinary jobs, and changes nothing meanwhile', () => {
    const scene = new IsolationScene({ w1: 2 });
    scene.submitAfterLosses(9);
    const others = scene.submit(2);
    scene.settle();
    const times = { startedAtMs: 1_000, finishedAtMs: 1_000, end: undefined };
    const ends = scene.machine.activeAttempts('w1').map((attempt) => ({ ...attempt, ...times }));
    const refill = scene.machine.refills.asIfEnded(ends, () => scene.planner.plan(scene.machine, everyone, 10));
    expect(refill.map(({ jobId }) => jobId)).toEqual(others);
    expect(scene.assign(refill)).toBe(2);
  });

  it('a launcher takes suspects and ordinary jobs together, because each gets a pod', () => {
    const scene = new IsolationScene({});
    const labels = featureLabels(['containers']);
    const inPod = { task: { ...(aSpec({}).task as ExecTask), image: 'app' }, workerLabels: labels };
    const suspects = [scene.submitAfterLosses(9, inPod), scene.submitAfterLosses(9, inPod)];
    const launcher = { startTimeoutMs: 60_000, templates: [{ name: 'default', queues: [] }] };
    scene.open('k1', { capacity: 4, runsExec: false, labels, launcher });
    const others = scene.submit(2, inPod);
    scene.settle();
    expect(scene.jobsOn('k1')).toEqual([...suspects, ...others]);
  });
});

describe('a suspect among busy workers', () => {
  function busyScene(): IsolationScene {
    const scene = new IsolationScene({ w1: 3, w2: 4 });
    scene.submit(7);
    scene.settle();
    return scene;
  }

  it('one worker is emptied for a suspect, while the other works on the backlog', () => {
    const scene = busyScene();
    const suspect = scene.submitAfterLosses(9);
    scene.submit(100);
    scene.pass(HOLD_AFTER_MS);
    expect(scene.heldWorkers).toEqual(['w1']);
    for (let end = 0; end < 3; end += 1) {
      scene.finishAll('w1', 1);
      scene.finishAll('w2', 1);
      scene.pass(1_000);
      expect(scene.jobsOn('w2')).toHaveLength(4);
    }
    expect(scene.jobsOn('w1')).toEqual([suspect]);
    expect(scene.heldWorkers).toEqual([]);
  });

  it('a suspect gets its held worker although an older job of its class has become ready', () => {
    const scene = busyScene();
    scene.submit(1, { delayMs: 10 * 3_600_000 - 1 });
    const suspect = scene.submitAfterLosses(9);
    scene.pass(HOLD_AFTER_MS);
    scene.waitLong();
    expect(scene.machine.counts().ready).toBe(2);
    scene.finishAll('w1');
    scene.settle();
    expect(scene.jobsOn('w1')).toEqual([suspect]);
  });

  it('a job that never ends costs its worker one hold, and explain names that job', () => {
    const scene = new IsolationScene({ w1: 4 });
    const [endless] = scene.submit(1);
    scene.settle();
    const suspect = scene.submitAfterLosses(9);
    scene.pass(HOLD_AFTER_MS);
    const [other = ''] = scene.submit(1);
    scene.settle();
    expect(scene.explain(other)?.summary).toContain(`w1 is held for ${suspect}`);
    scene.pass(FIRST_STALL_TIMEOUT_MS);
    scene.pass(HOLD_AFTER_MS);
    expect(scene.heldWorkers).toEqual([]);
    expect(scene.jobsOn('w1')).toEqual([endless, other]);
    expect(scene.explain(suspect)?.hindrances).toMatchObject([
      {
        code: 'isolation',
        message: `it has lost 9 attempts and may be killing its workers, so it runs alone on its worker: w1 runs ${endless} and 1 more`,
        remedy: 'wait for those jobs to end, or start another worker',
      },
    ]);
  });

  it("explain doesn't name a job in the way to a caller who can't read its queue", () => {
    const scene = new IsolationScene({ w1: 4 });
    const [occupant] = scene.submit(1, { queue: 'payroll' });
    scene.settle();
    const suspect = scene.submitAfterLosses(9);
    expect(scene.explain(suspect)?.summary).toContain(`w1 runs ${occupant}`);
    expect(scene.explain(suspect, (queue) => queue !== 'payroll')?.summary).toContain('w1 runs another job');
  });

  it('explain says why a running suspect has its worker, and which suspect an ordinary job waits for', () => {
    const scene = new IsolationScene({ w1: 4 });
    const suspect = scene.submitAfterLosses(6);
    const [other = ''] = scene.submit(1);
    scene.settle();
    expect(scene.explain(suspect)?.summary).toContain('shares a worker only with up to 4 other such jobs');
    expect(scene.explain(other)?.hindrances).toMatchObject([{ code: 'isolation' }]);
    expect(scene.explain(other)?.summary).toContain(`after repeated losses: w1 runs ${suspect}`);
  });
});
