import { CHILD_JOBS_LABEL } from '@synod/jobs';
import type { InnerSpec, JobSpec, Step } from '@synod/jobs';
import { Scene } from './scene.spec-support.js';

function aScene(): Scene {
  const scene = new Scene(false);
  scene.open('w1', { capacity: 2, labels: { [CHILD_JOBS_LABEL]: '' } });
  scene.command({ type: 'pauseQueue', queue: 'night', paused: true, reason: '' });
  return scene;
}

/** Submits a workflow whose steps differ from an ordinary job by the given changes. */
function submitWorkflow(scene: Scene, steps: Record<string, Partial<JobSpec> & Pick<Step, 'items'>>): string {
  const ordinaryId = scene.submitOne({ delayMs: 1_000_000 });
  const { delayMs: _, ...ordinary } = scene.machine.job(ordinaryId)?.spec ?? ({} as JobSpec);
  const list = Object.entries(steps).map(([name, { items, ...changes }]) => ({
    name,
    needs: {},
    job: { ...ordinary, ...changes } as InnerSpec,
    ...(items && { items }),
  }));
  return scene.submitOne({ task: { kind: 'workflow', steps: list } });
}

function reasonsOf(scene: Scene, jobId: string): readonly string[] {
  return (scene.explain(jobId)?.hindrances ?? []).map(
    ({ childJob = '', code }) => `${childJob.replace(jobId, 'ID')} ${code}`,
  );
}

describe('a running workflow or array that can start nothing', () => {
  it('gives the reason of each pending step', () => {
    const scene = aScene();
    const workflow = submitWorkflow(scene, { a: { queue: 'night' }, b: { workerLabels: { gpu: 'yes' } } });
    expect(reasonsOf(scene, workflow)).toEqual(['ID.a queuePaused', 'ID.b workersUnfit']);
    expect(scene.explain(workflow)).toMatchObject({
      state: 'running',
      stalledBy: expect.stringContaining(`${workflow}.a: `) as string,
    });
  });

  it('gives the reason of one task for an array', () => {
    const scene = aScene();
    const array = scene.submitOne({ queue: 'night', array: { size: 100, maxRunning: 0, maxFailed: 0 } });
    expect(reasonsOf(scene, array)).toEqual(['ID.0 queuePaused']);
    expect(scene.explain(array)?.stalledBy).toBeDefined();
  });

  it('looks into a forEach step', () => {
    const scene = aScene();
    const workflow = submitWorkflow(scene, { a: { queue: 'night', items: ['x', 'y'] } });
    expect(reasonsOf(scene, workflow)).toEqual(['ID.a.0 queuePaused']);
    expect(scene.explain(workflow)?.stalledBy).toBeDefined();
  });

  it('says that a broadcast waits for a worker', () => {
    const scene = aScene();
    const waiting = { broadcast: true, waitForWorker: true, workerLabels: { gpu: 'yes' } } as const;
    expect(reasonsOf(scene, scene.submitOne(waiting))).toEqual([' noWorkers']);
    expect(reasonsOf(scene, submitWorkflow(scene, { a: waiting }))).toEqual(['ID.a noWorkers']);
  });
});

it('a workflow is not stalled while one of its steps can start or runs', () => {
  const scene = aScene();
  const workflow = submitWorkflow(scene, { a: { queue: 'night' }, b: {} });
  expect(scene.explain(workflow)?.stalledBy).toBeUndefined();
  scene.settle();
  expect(scene.explain(workflow)?.stalledBy).toBeUndefined();
  expect(reasonsOf(scene, workflow)).toEqual(['ID.a queuePaused']);
});

it('a failed array is explained by its failure', () => {
  const scene = aScene();
  const array = scene.submitOne({
    queue: 'night',
    scheduleToStartTimeoutMs: 1_000,
    array: { size: 2, maxRunning: 0, maxFailed: 0 },
  });
  scene.waitLong();
  scene.command({ type: 'advanceTime' });
  expect(scene.explain(array)?.summary).toBe('it has ended: 2 of 2 failed');
});
