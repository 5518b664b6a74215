import { featureLabels, MIN_SERVING_LEVEL } from '@synod/jobs';
import type { JobSpec, JobsView, ProposedAssignment } from '@synod/jobs';
import fc from 'fast-check';
import { Scene } from '../explain/scene.spec-support.js';
import { Planner } from '../planner.js';
import { Cluster, everyone } from '../planner.spec-support.js';

const HANDLERS = ['resize', 'send'];

function task(queue: string, handler = 'resize'): Partial<JobSpec> {
  const workerLabels = { [`celery.queue/${queue}`]: queue };
  return { queue, workerLabels, task: { kind: 'handler', handler, payload: '' } };
}

/** Describes a Celery worker that consumes a queue for each letter of `queues`. */
function celeryWorker(queues: string, capacity: number) {
  const ofQueues = Object.fromEntries([...queues].map((queue) => [`celery.queue/${queue}`, queue]));
  return { capacity, labels: { ...ofQueues, ...featureLabels(['recalls']) }, runsExec: false, handlers: HANDLERS };
}

/** A cluster with the Celery worker w1, which consumes the queues a, b and c. */
class CeleryScene extends Scene {
  /** How many jobs w1 prefetches. */
  depth = 0;

  constructor(capacity = 1) {
    super(false);
    this.open('w1', celeryWorker('abc', capacity));
  }

  /** Each planner is new, like that of a new leader. */
  planner(): Planner {
    const { prefetching } = this.machine;
    return new Planner({
      prefetch: {
        kindOf: (jobId) => (prefetching.suits(jobId) ? 'short' : undefined),
        allows: (jobId, workerId) => prefetching.allows(jobId, workerId),
        kindOfSubmission: () => 'short',
        depths: () => new Map([['w1', this.depth]]),
      },
    });
  }

  plan(limit = 1_000): ProposedAssignment[] {
    return this.planner().plan(this.machine, everyone, limit);
  }

  queuesOf(plan: readonly ProposedAssignment[]): string {
    return plan.map(({ jobId }) => this.job(jobId)?.spec.queue).join('');
  }

  /** Fills all workers and finishes the oldest job of each, `times` times. Returns the queues of the jobs that w1 got. */
  work(times: number): string {
    let queues = '';
    for (let count = 0; count < times; count += 1) {
      const plan = this.plan();
      queues += this.queuesOf(plan.filter(({ workerId }) => workerId === 'w1'));
      expect(this.assign(plan)).toBe(0);
      for (const { workerId } of this.machine.workers()) this.finishAll(workerId, 1);
    }
    return queues;
  }
}

describe('a Celery worker', () => {
  it('takes its queues in turn, however many kinds of task each has', () => {
    const scene = new CeleryScene();
    for (const handler of HANDLERS) scene.submit(50, task('a', handler));
    scene.submit(3, task('b'));
    scene.submit(1, task('c'));
    expect(scene.work(9)).toBe('abcababaa');
  });

  it('gives no extra turns to a queue that was empty', () => {
    const scene = new CeleryScene();
    scene.submit(1, task('b'));
    scene.submit(50, task('a'));
    scene.work(20);
    scene.submit(10, task('b'));
    expect(scene.work(6)).toBe('ababab');
  });

  it('gives turns to a queue whose jobs have no worker label', () => {
    const scene = new CeleryScene();
    scene.submit(50, task('a'));
    scene.submit(2, { ...task('d'), workerLabels: {} });
    expect(scene.work(5)).toBe('adada');
  });

  it('takes a higher priority first, up to the cap of its queue', () => {
    const scene = new CeleryScene(4);
    scene.submit(5, task('a'));
    scene.submit(3, { ...task('b'), priority: 1 });
    expect(scene.queuesOf(scene.plan())).toBe('bbba');
    scene.setQueue({ maxPriority: 0 }, 'b');
    expect(scene.queuesOf(scene.plan())).toBe('abab');
  });

  it('shares its slots by weight if a queue has one', () => {
    const scene = new CeleryScene(4);
    scene.submit(5, task('a'));
    scene.submit(5, task('b'));
    scene.setQueue({ weight: 3 }, 'b');
    expect(scene.queuesOf(scene.plan())).toBe('abbb');
  });

  it('counts the turns of assignments that are in flight', () => {
    const scene = new CeleryScene(6);
    for (const queue of 'abc') scene.submit(5, task(queue));
    const planner = scene.planner();
    const plans = Array.from({ length: 6 }, () => planner.plan(scene.machine, everyone, 1));
    expect(scene.queuesOf(plans.flat())).toBe('abcabc');
  });

  it("gives a queue's turn to its next task if the first has to wait for an earlier handler", () => {
    const scene = new CeleryScene();
    const [blocked, next] = scene.submit(2, task('a'));
    scene.submit(5, task('b'));
    const view = Object.create(scene.machine, {
      hasStoppedHandlers: { value: true },
      handlersInTheWay: { value: (jobId: string) => (jobId === blocked ? { awaited: {}, own: [] } : undefined) },
    }) as JobsView;
    expect(new Planner().plan(view, everyone, 10)).toMatchObject([{ jobId: next }]);
  });

  it('keeps taking turns beside a worker that consumes only one of its queues', () => {
    const scene = new CeleryScene();
    scene.open('w2', celeryWorker('a', 1));
    for (const queue of 'abc') scene.submit(50, task(queue));
    expect(scene.work(8).replaceAll('a', '')).toMatch(/^bcbc/);
  });

  it('gives turns to a queue whose commands keep another worker busy', () => {
    const scene = new CeleryScene();
    scene.open('w2', { capacity: 1 });
    scene.submit(50, task('a'));
    scene.submit(50, { queue: 'b' });
    scene.submit(50, task('b'));
    expect(scene.work(6)).toBe('ababab');
  });

  it('leaves the jobs of other workers in the order of their age', () => {
    const scene = new CeleryScene();
    scene.open('w2', { capacity: 4 });
    for (const queue of 'ab') scene.submit(3, task(queue));
    for (const queue of 'ab') scene.submit(3, { queue });
    expect(scene.queuesOf(scene.plan().filter(({ workerId }) => workerId === 'w2'))).toBe('aaab');
  });

  it('takes the oldest task until all coordinators know about turns', () => {
    const cluster = new Cluster();
    cluster.command({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    cluster.open('w1', celeryWorker('ab', 3));
    const oldest = cluster.submit(3, task('a'));
    cluster.submit(3, task('b'));
    expect(new Planner().plan(cluster.machine, everyone, 10).map(({ jobId }) => jobId)).toEqual(oldest);
  });
});

describe('a Celery worker that prefetches', () => {
  it('does so from all its queues in turn', () => {
    const scene = new CeleryScene();
    scene.depth = 4;
    for (const queue of 'abc') scene.submit(50, task(queue));
    expect(scene.work(1)).toBe('abcab');
    expect(scene.work(7)).toBe('cabcabc');
    expect(scene.machine.activeAttempts('w1')).toHaveLength(4);
  });

  it('starts on a new backlog without giving its jobs back', () => {
    const scene = new CeleryScene();
    scene.depth = 4;
    scene.submit(50, task('a'));
    scene.work(3);
    scene.submit(50, task('b'));
    expect(scene.machine.prefetching.isBeingRecalled('w1')).toBe(false);
    expect(scene.work(4)).toBe('abab');
  });

  it('keeps its next free slot for a queue whose jobs are never prefetched', () => {
    const scene = new CeleryScene();
    scene.depth = 4;
    scene.setQueue({ maxRunning: 5 }, 'b');
    scene.submit(50, task('a'));
    scene.work(3);
    scene.submit(2, task('b'));
    expect(scene.work(8)).toMatch(/^baba+$/);
  });
});

describe('explain', () => {
  it("counts only one of another queue's tasks for each turn", () => {
    const scene = new CeleryScene();
    scene.submit(100, task('a'));
    scene.submit(2, { ...task('c'), priority: 1 });
    const [, second = ''] = scene.submit(2, task('b'));
    expect(scene.explain(second)?.hindrances.find(({ code }) => code === 'ahead')?.message).toBe(
      '1 job comes before it in queue b; 5 jobs come before it on the same workers',
    );
  });

  it('agrees with one plan, and with planning job by job, for any mix of queues and priorities', () => {
    const anyTask = fc.tuple(fc.constantFrom(...'abc'), fc.constantFrom(...HANDLERS), fc.constantFrom(0, 0, 0, 1));
    const property = fc.property(fc.array(anyTask, { maxLength: 20, size: 'max' }), (tasks) => {
      const scene = new CeleryScene(100);
      for (const [queue, handler] of tasks) scene.submitOne(task(queue, handler));
      const plan = scene.plan();
      const countBefore = (jobId: string) =>
        scene.machine.readyPlace(jobId)?.classesBefore.reduce((sum, { count }) => sum + count, 0);
      expect(plan.map(({ jobId }) => countBefore(jobId))).toEqual(tasks.map((_, index) => index));

      for (const [queue, handler, priority] of tasks) scene.submitOne({ ...task(queue, handler), priority });
      for (const assignment of scene.plan()) {
        expect(scene.plan(1)).toEqual([assignment]);
        expect(countBefore(assignment.jobId)).toBe(0);
        scene.assign([assignment]);
      }
    });
    fc.assert(property, { numRuns: 30 });
  });
});
