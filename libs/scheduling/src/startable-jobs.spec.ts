import { CHILD_JOBS_LABEL } from '@synod/jobs';
import type { InnerSpec, JobSpec } from '@synod/jobs';
import { Scene } from './explain/scene.spec-support.js';
import { startableJobs } from './startable-jobs.js';

function startable({ machine }: Scene): number {
  return machine.queues().reduce((sum, queue) => sum + startableJobs(machine, queue), 0);
}

/** Adds a worker with ample capacity, and counts the jobs that it gets. */
function startedByNewWorker(scene: Scene): number {
  scene.open('new', { capacity: 100, labels: { [CHILD_JOBS_LABEL]: '' } });
  scene.settle();
  return scene.machine.activeAttempts('new').length;
}

/** Submits a workflow that waits for a signal before its second step. */
function submitApproval(scene: Scene): void {
  const ordinaryId = scene.submitOne({ delayMs: 1_000_000 });
  const { delayMs: _, ...ordinary } = scene.machine.job(ordinaryId)?.spec ?? ({} as JobSpec);
  const wait = { ...ordinary, task: { kind: 'wait', prompt: 'Apply?', timeoutMs: 0 } } as InnerSpec;
  const steps = [
    { name: 'approve', needs: {}, job: wait },
    { name: 'apply', needs: { approve: 'succeeded' as const }, job: ordinary as InnerSpec },
  ];
  const workflowId = scene.submitOne({ task: { kind: 'workflow', steps } });
  expect(scene.codes(workflowId)).toContain('signal');
}

describe('the startable jobs are those that a new worker gets', () => {
  it.each<[string, number, (scene: Scene) => unknown]>([
    ['ready jobs', 5, (scene) => scene.submit(5)],
    ['delayed jobs', 0, (scene) => scene.submit(5, { delayMs: 60_000 })],
    ['a wait for a signal', 0, submitApproval],
    ['an array with a limit', 3, (scene) => scene.submitOne({ array: { size: 50, maxRunning: 3, maxFailed: 0 } })],
    [
      'a paused queue beside another',
      2,
      (scene) => {
        scene.command({ type: 'pauseQueue', queue: 'night', paused: true, reason: '' });
        scene.submit(5, { queue: 'night' });
        scene.submit(2);
      },
    ],
    [
      'a concurrency limit that is partly used',
      1,
      (scene) => {
        scene.setQueue({ maxRunning: 3 });
        scene.open('w1', { capacity: 2 });
        scene.submit(10);
        scene.settle();
      },
    ],
    [
      'a limit per key',
      5,
      (scene) => {
        scene.setQueue({ maxRunningPerKey: 2 });
        scene.submit(10, { limitKey: 'a' });
        scene.submit(10, { limitKey: 'b' });
        scene.submit(1);
      },
    ],
    [
      'a rate limit',
      4,
      (scene) => {
        scene.setQueue({ rate: { tokens: 1, perMs: 3_600_000, burst: 4 } });
        scene.submit(10);
      },
    ],
  ])('%s: %i', (_, expected, arrange) => {
    const scene = new Scene(false);
    arrange(scene);
    expect(startable(scene)).toBe(expected);
    expect(startedByNewWorker(scene)).toBe(expected);
    expect(startable(scene)).toBe(0);
  });

  it('there are none in a restored cluster that is not yet released', () => {
    const scene = new Scene(false);
    scene.submit(5);
    scene.machine.beginNewGroup(scene.machine.appliedSlot + 1_000, 1_000);
    expect(startable(scene)).toBe(0);
  });
});
