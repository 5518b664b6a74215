import { featureLabels } from '@synod/jobs';
import type { ActiveAttempt, JobSpec } from '@synod/jobs';
import { Planner } from '../planner.js';
import { aSpec, everyone } from '../planner.spec-support.js';
import { Scene } from './scene.spec-support.js';

const VALUES = featureLabels(['values']);
const WITH_OUTPUTS = { task: { ...aSpec({}).task, outputs: ['out'] }, workerLabels: VALUES } as Partial<JobSpec>;

let scene: Scene;
beforeEach(() => {
  scene = new Scene(false);
  scene.open('w1', { labels: VALUES });
  setStore(true);
});

function setStore(available: boolean): void {
  scene.command({ type: 'setValueStore', marker: 'm', available, budgetBytes: 2 ** 30, keepForMs: 0, folder: 'a' });
}

describe('while the value store is unavailable', () => {
  it('a job that needs it waits with a reason, the jobs behind it start, and it starts when the store is back', () => {
    setStore(false);
    const jobIds = [scene.submitOne({ ...WITH_OUTPUTS, priority: 9 }), scene.submitOne()];
    const [needing = ''] = jobIds;
    scene.settle();
    expect(jobIds.map((jobId) => scene.state(jobId))).toEqual(['ready', 'assigned']);
    expect(scene.codes(needing)).toEqual(['valueStoreUnavailable']);
    setStore(true);
    scene.settle();
    expect(scene.state(needing)).toBe('assigned');
  });

  it('only the jobs that do not need it are assigned on submission, even beside a waiting one that does', () => {
    setStore(false);
    const plan = (changes: Partial<JobSpec>) => new Planner().planSubmission(scene.machine, everyone, aSpec(changes));
    expect(plan(WITH_OUTPUTS)).toBeUndefined();
    scene.submitOne(WITH_OUTPUTS);
    expect(plan({})).toMatchObject({ workerId: 'w1' });
    const proposedWorker = { workerId: 'w1', workerIncarnation: 1 };
    scene.command({ type: 'submitJobs', specs: [aSpec({})], idempotencyKey: '', proposedWorker });
    expect(scene.machine.activeAttempts('w1')).toHaveLength(1);
  });

  it('no worker is held for a job that needs it', () => {
    const jobId = scene.submitOne(WITH_OUTPUTS);
    expect(scene.machine.workerHolds.contender(jobId)).toBeDefined();
    setStore(false);
    expect(scene.machine.workerHolds.contender(jobId)).toBeUndefined();
  });

  it('the explanation of a running job mentions the store', () => {
    const jobId = scene.submitOne();
    scene.settle();
    scene.startAll('w1');
    expect(scene.explain(jobId)?.summary).toBe('it runs on w1');
    setStore(false);
    expect(scene.explain(jobId)?.summary).toMatch(/^it runs on w1; the value store is unavailable/);
  });
});

it('a job whose attempt could not use the value store is explained with that attempt’s message', () => {
  const jobId = scene.submitOne(WITH_OUTPUTS);
  scene.settle();
  const { attempt, fencingToken } = scene.machine.activeAttempt(jobId) as ActiveAttempt;
  const texts = { signal: '', message: 'the store is full', result: '', stdoutTail: '', stderrTail: '' };
  const end = { outcome: 'failed', exitCode: undefined, waitsForValueStore: true, ...texts } as const;
  const report = { jobId, attempt, fencingToken, startedAtMs: undefined, finishedAtMs: undefined, end };
  scene.command({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
  expect(scene.codes(jobId)).toEqual(['valueStore']);
  expect(scene.explain(jobId)?.summary).toBe('it waits for the value store: the store is full');
});

it('a job that only older workers could run names the feature that they lack', () => {
  scene.close('w1');
  scene.open('old');
  const jobId = scene.submitOne(WITH_OUTPUTS);
  scene.settle();
  expect(scene.explain(jobId)?.hindrances).toMatchObject([
    { code: 'workersUnfit', message: expect.stringContaining('lack the feature values') as string },
  ]);
});
