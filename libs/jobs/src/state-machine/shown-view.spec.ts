import type { JobId, JobSpec, JobState } from '../model/records/jobs/job.js';
import { ChildStates } from '../model/records/workflows/child-states.js';
import { CHILD_JOBS_LABEL } from '../model/records/workflows/workflow.js';
import { anEnd, aWorker, Driver } from '../testing/machine.spec-support.js';
import { shownView } from './shown-view.js';
import { featureLabels } from '../services/placement/worker-features.js';

/** A cluster whose only worker has a capacity of 2. */
class Cluster extends Driver {
  readonly shown = shownView(this.machine);

  constructor(feature = 'recalls') {
    super();
    this.raiseLevel(17);
    this.open(aWorker('w1', { capacity: 2, labels: { ...featureLabels([feature]), [CHILD_JOBS_LABEL]: '' } }));
  }

  /** Submits six jobs. The worker gets five of them. */
  fill(changes: Partial<JobSpec> = {}): JobId[] {
    const jobIds = Array.from({ length: 6 }, () => this.submitOne(changes));
    this.assignNext(5);
    return jobIds;
  }

  assignNext(count: number): void {
    for (let assigned = 0; assigned < count; assigned += 1) {
      const jobId = [...this.machine.readyClasses()][0]?.first().jobId as JobId;
      this.command({ type: 'assignJobs', assignments: [this.proposal(jobId, 'w1', { prefetch: true })] });
    }
  }

  statesOf(jobIds: readonly JobId[]): (JobState | undefined)[] {
    return jobIds.map((jobId) => this.shown.job(jobId)?.state);
  }

  /** Lists the jobs in these states, oldest first, in pages of one job. */
  pageThrough(...states: JobState[]): JobId[] {
    const jobIds: JobId[] = [];
    let cursor: JobId | undefined;
    do {
      const { jobs, next } = this.shown.findJobs({ states, queue: '', oldestFirst: true }, cursor, 1, Infinity);
      jobIds.push(...jobs.map(({ jobId }) => jobId));
      cursor = next;
    } while (cursor !== undefined);
    return jobIds;
  }
}

describe('the view for users', () => {
  it('shows a prefetched job as ready until a slot is free for it, and keeps its attempt', () => {
    const cluster = new Cluster();
    const jobIds = cluster.fill();
    expect(cluster.statesOf(jobIds)).toEqual(['assigned', 'assigned', 'ready', 'ready', 'ready', 'ready']);
    expect(cluster.shown.job(jobIds[2] as JobId)?.attempts).toMatchObject([{ attempt: 1, workerId: 'w1' }]);
    expect(cluster.machine.job(jobIds[2] as JobId)?.state).toBe('assigned');

    cluster.report('w1', cluster.attemptOf(jobIds[1] as JobId), { end: anEnd('succeeded') });
    expect(cluster.statesOf(jobIds.slice(2))).toEqual(['assigned', 'ready', 'ready', 'ready']);
    expect(cluster.shown.counts()).toMatchObject({ assigned: 2, ready: 3 });
  });

  it('does not show a job as ready that has a recorded start, or whose cancellation has got no answer', () => {
    const cluster = new Cluster();
    const [started, cancelled, waiting] = cluster.fill().slice(2) as [JobId, JobId, JobId];
    cluster.report('w1', cluster.attemptOf(started), { startedAtMs: cluster.nowMs });
    cluster.command({ type: 'cancelJob', jobId: cancelled, reason: '' });
    expect(cluster.statesOf([started, cancelled, waiting])).toEqual(['running', 'assigned', 'ready']);
  });

  it('shows the jobs of an older worker as assigned', () => {
    const cluster = new Cluster('prefetch');
    expect(cluster.statesOf(cluster.fill())).toEqual([...Array<JobState>(5).fill('assigned'), 'ready']);
    expect(cluster.shown.counts()).toMatchObject({ assigned: 5, ready: 1 });
  });

  it('lists each job under the state that it shows', () => {
    const cluster = new Cluster();
    const jobIds = cluster.fill();
    expect(cluster.pageThrough('ready')).toEqual(jobIds.slice(2));
    expect(cluster.pageThrough('assigned', 'running')).toEqual(jobIds.slice(0, 2));
    expect(cluster.pageThrough()).toEqual(jobIds);
    expect(cluster.shown.listJobs({ states: ['assigned'], queue: '' }, undefined, 1)).toMatchObject([
      { jobId: jobIds[1] },
    ]);

    cluster.assignNext(1);
    expect(cluster.pageThrough('ready')).toEqual(jobIds.slice(2));
  });

  it('has the prefetched jobs that wait for a slot in the order by priority', () => {
    const cluster = new Cluster();
    const jobIds = cluster.fill();
    const index = { queue: 'default', sort: 'priority' } as const;
    const range = { descending: false, after: undefined, skip: 1, limit: 10 };
    const sorted = () => cluster.shown.sortedJobs.read(index, range).map(({ jobId }) => jobId);
    expect(cluster.shown.sortedJobs.build(index, Infinity)).toBe(true);
    expect(sorted()).toEqual(jobIds.slice(3));
    cluster.report('w1', cluster.attemptOf(jobIds[1] as JobId), { end: anEnd('succeeded') });
    expect(sorted()).toEqual(jobIds.slice(4));
  });

  it("counts prefetched jobs among their queue's ready jobs and priorities", () => {
    const cluster = new Cluster();
    const jobIds = cluster.fill({ priority: 3 });
    const expected = { counts: { ready: 4, assigned: 2 }, readyWithPriority: 4, readyByPriority: { 3: 4 } };
    expect(cluster.shown.queue('default')).toMatchObject(expected);
    expect(cluster.shown.queues()).toMatchObject([expected]);
    expect(cluster.shown.oldestReady('default')).toMatchObject({ jobId: jobIds[2], state: 'ready' });
  });

  it('counts the prefetched tasks of an array as ready', () => {
    const cluster = new Cluster();
    const arrayId = cluster.submitOne({ array: { size: 6, maxRunning: 0, maxFailed: 0 } });
    cluster.assignNext(5);
    const { counts } = new ChildStates(6, cluster.shown.job(arrayId)?.parts?.states);
    expect(counts).toMatchObject({ running: 2, ready: 4 });
    expect(cluster.shown.childCounts()).toMatchObject({ assigned: 2, ready: 4 });
    expect(cluster.shown.liveChild(arrayId, 2)?.state).toBe('ready');
  });
});
