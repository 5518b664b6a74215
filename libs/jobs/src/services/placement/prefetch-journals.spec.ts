// A parent with more than 1,000 tasks remembers the attempts of only some of them, so a retried task can have a journal
// although it seems never to have run.
import { aHandlerJob } from '../../features/durable-steps/calls/calls.spec-support.js';
import { RetryDriver, step } from '../../features/durable-steps/retry/journal-retry.spec-support.js';
import { anArray } from '../../features/workflows/workflows.spec-support.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { EMPTY_JOURNAL } from '../../model/records/journals/journal.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { anEnd, aSpec, aWorker } from '../../testing/machine.spec-support.js';
import { featureLabels } from './worker-features.js';

const SIZE = 1_001;
const FEATURES = ['journals', 'journalsV2', 'recalls'];

class LargeParent extends RetryDriver {
  readonly parentId: JobId;

  constructor(spec: JobSpec) {
    super({}, FEATURES);
    const labels = { ...featureLabels(FEATURES), [CHILD_JOBS_LABEL]: '' };
    this.open(aWorker('full', { capacity: 1, handlers: ['work'], labels }));
    this.assign(this.submitOne(aHandlerJob()), 'full');
    this.parentId = this.submitOne(spec);
  }

  /** Runs all tasks except the last one, and returns the job of that task. */
  runOthers(outcome: 'succeeded' | 'failed'): JobId {
    for (let left = SIZE - 1; ;) {
      const ready = [...this.machine.readyClasses()].flatMap((readyClass) => [...readyClass.jobs()]);
      const jobIds = ready.map(({ jobId }) => jobId);
      if (left === 0) return jobIds[0] as JobId;
      const batch = jobIds.slice(0, left);
      this.run(batch, anEnd(outcome));
      left -= batch.length;
    }
  }

  /** Proposes the job to the full worker, which gives it back if it gets it. */
  offerAndGiveBack(jobId: JobId): void {
    this.command({ type: 'assignJobs', assignments: [this.proposal(jobId, 'full', { prefetch: true })] });
    if (this.job(jobId).state !== 'assigned') return;
    this.report('full', this.attemptOf(jobId), { end: anEnd('lost', { errorType: 'notStarted' }) });
  }
}

const ARRAY = aHandlerJob(anArray(SIZE));
const ITEMS = Array.from({ length: SIZE }, (_, index) => String(index));
const FAN_OUT = aSpec({
  task: { kind: 'workflow', steps: [{ name: 'each', needs: {}, items: ITEMS, job: aHandlerJob() }] },
});

it.each([
  ['array', ARRAY],
  ['fan-out', FAN_OUT],
])('prefetching takes no finished step from the 1,001st failed task of a retried %s', (_, spec) => {
  const cluster = new LargeParent(spec);
  cluster.attempt(cluster.runOthers('failed'), 'failed', step('charge'));
  cluster.retryWith(cluster.parentId);
  const jobId = cluster.runOthers('succeeded');
  expect(cluster.namesOf(jobId)).toEqual(['charge']);

  cluster.offerAndGiveBack(jobId);
  expect(cluster.namesOf(jobId)).toEqual(['charge']);
});

it('prefetching takes no finished step from a succeeded task of a large array that runs again from a later step', () => {
  const cluster = new LargeParent(ARRAY);
  const firstId = cluster.runOthers('succeeded');
  cluster.attempt(firstId, 'succeeded', step('charge'), step('ship'));
  const childJournal = cluster.job(firstId).journal ?? EMPTY_JOURNAL;
  cluster.retryWith(cluster.parentId, { part: SIZE - 1, fromEntry: 'ship', childJournal });
  const jobId = cluster.child(cluster.parentId, SIZE - 1);
  expect(cluster.namesOf(jobId)).toEqual(['charge']);

  cluster.offerAndGiveBack(jobId);
  expect(cluster.namesOf(jobId)).toEqual(['charge']);
});
