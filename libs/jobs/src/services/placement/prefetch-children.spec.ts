import type { Command } from '../../model/commands/commands.js';
import type { JobId, JobRecord, JobSpec, Step } from '../../model/records/jobs/job.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { anEnd, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import { featureLabels } from './worker-features.js';

const NO_LIMITS = { size: 0, maxRunning: 0, maxFailed: 0 };

/** A cluster with a full worker that may prefetch, and a large worker for the steps that have to run first. */
class FullWorker extends Driver {
  constructor({ level = 19, features = ['recalls'], options = {} } = {}) {
    super(options);
    this.raiseLevel(level);
    const labels = { ...featureLabels(features), [CHILD_JOBS_LABEL]: '' };
    this.open(aWorker('full', { capacity: 1, labels }));
    this.open(aWorker('large', { capacity: 10, labels }));
    this.assign(this.submitOne(), 'full');
  }

  get nextJobId(): JobId {
    const [jobId] = [...this.machine.readyClasses()].map((readyClass) => readyClass.first().jobId).sort();
    if (jobId === undefined) throw new Error('no job is ready');
    return jobId;
  }

  /** Proposes the oldest ready job to the full worker, and returns its record afterwards. */
  prefetchNext(): JobRecord {
    const jobId = this.nextJobId;
    this.command({ type: 'assignJobs', assignments: [this.proposal(jobId, 'full', { prefetch: true })] });
    return this.job(jobId);
  }

  giveBack(jobId: JobId): void {
    this.report('full', this.attemptOf(jobId), { end: anEnd('lost', { errorType: 'notStarted' }) });
  }

  recalls(command: Command): boolean {
    return this.apply(this.envelope(command)).recalls !== undefined;
  }
}

function step(name: string, changes: Partial<Step> = {}): Step {
  return { name, needs: {}, job: aSpec(), ...changes };
}

function workflow(steps: readonly Step[], changes: Partial<JobSpec> = {}): JobSpec {
  return aSpec({ task: { kind: 'workflow', steps }, ...changes });
}

function group(changes: Partial<JobSpec> = {}): JobSpec {
  return workflow([step('a'), step('b')], changes);
}

function nested(inner: JobSpec, changes: Partial<JobSpec> = {}): JobSpec {
  return workflow([step('inner', { job: inner })], changes);
}

function fanOut(job: JobSpec, changes: Partial<JobSpec> = {}): JobSpec {
  return workflow([step('each', { job, items: ['x', 'y'] })], changes);
}

function stateAfterProposal(spec: JobSpec, options?: ConstructorParameters<typeof FullWorker>[0]): string {
  const cluster = new FullWorker(options);
  cluster.submit(spec);
  return cluster.prefetchNext().state;
}

describe('a full worker', () => {
  it.each([
    ['a group', group()],
    ['a nested workflow', nested(group())],
    ['a fan-out', fanOut(aSpec())],
    ['a fan-out of workflows', fanOut(group({ array: NO_LIMITS }))],
    ['a workflow whose steps have timeouts', workflow([step('a', { job: aSpec({ startToCloseTimeoutMs: 1_000 }) })])],
    ['a fan-out whose items have timeouts', fanOut(aSpec({ startToCloseTimeoutMs: 1_000 }))],
  ])('prefetches from a plain parent: %s', (_, spec) => {
    expect(stateAfterProposal(spec)).toBe('assigned');
  });

  it.each([
    ['a workflow with a timeout', group({ startToCloseTimeoutMs: 1_000 })],
    ['a workflow inside one with a timeout', nested(group(), { startToCloseTimeoutMs: 1_000 })],
    ['a fan-out in a workflow with a timeout', fanOut(aSpec(), { startToCloseTimeoutMs: 1_000 })],
    ['a fan-out with maxFailed', fanOut(aSpec({ array: { ...NO_LIMITS, maxFailed: 1 } }))],
    ['a fan-out with maxRunning', fanOut(aSpec({ array: { ...NO_LIMITS, maxRunning: 2 } }))],
    ['a fan-out of workflows with maxFailed', fanOut(group({ array: { ...NO_LIMITS, maxFailed: 1 } }))],
    ['a fan-out of workflows with maxRunning', fanOut(group({ array: { ...NO_LIMITS, maxRunning: 2 } }))],
    ['a broadcast', aSpec({ broadcast: true })],
    ['a flow of BullMQ', group({ labels: { 'bullmq.flow': 'true' } })],
  ])('prefetches nothing from %s', (_, spec) => {
    const cluster = new FullWorker();
    cluster.schedule('large', 'cordoned');
    cluster.submit(spec);
    expect(cluster.prefetchNext().state).toBe('ready');
  });

  it('prefetches array tasks but no steps if it answers no recalls', () => {
    const states = [fanOut(aSpec()), group()].map((spec) => stateAfterProposal(spec, { features: ['prefetch'] }));
    expect(states).toEqual(['assigned', 'ready']);
  });

  it('prefetches no steps at feature level 18, and asks only the parent of an item', () => {
    const specs = [group(), fanOut(aSpec(), { startToCloseTimeoutMs: 1_000 })];
    expect(specs.map((spec) => stateAfterProposal(spec, { level: 18 }))).toEqual(['ready', 'assigned']);
  });

  it.each([
    ['the step that watches it', 0],
    ['a later step', 1],
  ])('after the failure of a watched step, prefetches %s only when all earlier steps have ended', (_, stepsToRun) => {
    const cluster = new FullWorker();
    const watcher = step('watcher', { needs: { failing: 'watched', slow: 'succeeded' } });
    cluster.submit(
      workflow([step('failing'), step('slow'), watcher, step('last', { needs: { watcher: 'finished' } })]),
    );
    const failing = cluster.assign(cluster.nextJobId, 'large');
    const slow = cluster.assign(cluster.nextJobId, 'large');
    cluster.finish('large', failing, anEnd('failed'));
    if (stepsToRun > 0) cluster.finish('large', cluster.assign(cluster.nextJobId, 'large'));
    expect(cluster.prefetchNext().state).toBe('ready');

    cluster.finish('large', slow);
    expect(cluster.prefetchNext().state).toBe('assigned');
  });

  it('prefetches no clean-up step of a cancelled workflow, which has a time limit', () => {
    const cluster = new FullWorker();
    const jobId = cluster.submitOne(workflow([step('a'), step('b', { needs: { a: 'finished' }, always: true })]));
    cluster.command({ type: 'cancelJob', jobId, reason: '' });
    expect(cluster.prefetchNext()).toMatchObject({ part: { step: 'b' }, state: 'ready' });
  });

  it('prefetches no step while a change of its workflow has yet to reach all steps', () => {
    const cluster = new FullWorker({ options: { maxJobsPerSlice: 4 } });
    const jobId = cluster.submitOne(workflow(Array.from({ length: 10 }, (_, index) => step(`s${index}`))));
    const advanceTime = (): void => {
      cluster.nowMs += 10;
      cluster.command({ type: 'advanceTime' });
    };
    while (cluster.job(jobId).parts?.resumeAtMs) advanceTime();
    cluster.command({ type: 'changeJob', jobId, ifRevision: undefined, priority: 1, queue: undefined });
    expect(cluster.job(jobId).parts?.pendingChange).toBeDefined();
    const lastStepId = cluster.machine.liveChild(jobId, 9)?.jobId ?? '';
    expect(cluster.machine.prefetching.suits(lastStepId)).toBe(false);

    while (cluster.job(jobId).parts?.pendingChange) advanceTime();
    expect(cluster.machine.prefetching.suits(lastStepId)).toBe(true);
  });
});

describe('a prefetched step', () => {
  it.each(['step', 'workflow', 'outer workflow'] as const)(
    'is recalled by the cancellation of its %s, and ends without an attempt',
    (target) => {
      const cluster = new FullWorker();
      const outerId = cluster.submitOne(nested(group()));
      const { jobId, part } = cluster.prefetchNext();
      const ids = { step: jobId, workflow: part?.parent ?? '', 'outer workflow': outerId };
      expect(cluster.recalls({ type: 'cancelJob', jobId: ids[target], reason: '' })).toBe(true);
      cluster.giveBack(jobId);
      expect(cluster.job(jobId)).toMatchObject({ state: 'cancelled', attempts: [] });
    },
  );

  it('is recalled by a change of its outer workflow, and then gets that change', () => {
    const cluster = new FullWorker();
    const outerId = cluster.submitOne(nested(group()));
    const { jobId } = cluster.prefetchNext();
    const change = { type: 'changeJob', jobId: outerId, ifRevision: undefined, priority: 3, queue: undefined } as const;
    expect(cluster.recalls(change)).toBe(true);
    cluster.giveBack(jobId);
    cluster.command(change);
    expect(cluster.job(jobId).spec.priority).toBe(3);
  });

  it('stays on its worker when a sibling fails, because it would still run', () => {
    const cluster = new FullWorker();
    cluster.submit(group());
    const sibling = cluster.assign(cluster.nextJobId, 'large');
    const { jobId } = cluster.prefetchNext();
    cluster.finish('large', sibling, anEnd('failed'));
    expect(cluster.job(jobId)).toMatchObject({ state: 'assigned', cancelRequested: false });
    expect(cluster.machine.prefetching.isBeingRecalled('full')).toBe(false);
  });

  it.each([
    ['was given back', false, 'assigned'],
    ['has run', true, 'ready'],
  ])('that %s before its workflow is retried (%s) is then %s after a proposal', (_, hasRun, state) => {
    const cluster = new FullWorker();
    const workflowId = cluster.submitOne(workflow([step('a')]));
    const { jobId } = cluster.prefetchNext();
    cluster.command({ type: 'cancelJob', jobId: workflowId, reason: '' });
    if (hasRun) cluster.finish('full', cluster.attemptOf(jobId), anEnd('failed'));
    else cluster.giveBack(jobId);
    cluster.retry(workflowId);
    expect(cluster.prefetchNext().state).toBe(state);
  });
});
