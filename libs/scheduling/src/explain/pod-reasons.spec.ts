import { featureLabels, neededFeatures } from '@synod/jobs';
import type { ActiveAttempt, ExecTask } from '@synod/jobs';
import { aSpec } from '../planner.spec-support.js';
import { Scene } from './scene.spec-support.js';
import { searchWorkers } from './worker-search.js';

let scene: Scene;
beforeEach(() => {
  scene = new Scene(false);
  const templates = [
    { name: 'default', queues: [] },
    { name: 'gpu', queues: ['ml'] },
  ];
  const labels = featureLabels(['containers', 'podTemplate.gpu']);
  scene.open('k1', { runsExec: false, labels, launcher: { startTimeoutMs: 60_000, templates } });
});

function submit(queue: string, changes: Partial<ExecTask>): string {
  const task = { ...(aSpec({}).task as ExecTask), image: 'app', ...changes };
  return scene.submitOne({ queue, task, workerLabels: featureLabels(neededFeatures(task)) });
}

it('a job with a pod template is planned only in a queue with the grant, and the other says why', () => {
  const granted = submit('ml', { podTemplate: 'gpu' });
  const other = submit('web', { podTemplate: 'gpu' });
  scene.settle();
  expect([scene.codes(granted), scene.codes(other)]).toEqual([['pod'], ['workersUnfit']]);
  expect(scene.explain(other)?.summary).toBe('the pod template gpu is not granted to the queue web');
});

it('a job whose pod Kubernetes has stopped says that it waits for the reason', () => {
  const jobId = submit('web', {});
  scene.settle();
  const [{ attempt, fencingToken }] = scene.machine.activeAttempts('k1') as [ActiveAttempt];
  const ref = { jobId, attempt, fencingToken };
  scene.command({ type: 'addPods', workerId: 'k1', pods: [{ ...ref, name: 'pod-1', credentialHash: 'h' }] });
  scene.command({ type: 'claimPod', workerId: 'pod-1', incarnation: 1, host: 'node' });
  expect(scene.explain(jobId)?.summary).not.toContain('stopped');
  const output = { result: '', stdoutTail: '', stderrTail: '' };
  const end = { outcome: 'lost', message: '', exitCode: undefined, signal: '', ...output } as const;
  const report = { ...ref, startedAtMs: undefined, finishedAtMs: undefined, end, causedByHost: true } as const;
  scene.command({ type: 'reportAttempts', workerId: 'pod-1', incarnation: 1, reports: [report] });
  expect(scene.explain(jobId)?.summary).toMatch(
    /^Kubernetes has stopped its pod pod-1: .* a launcher reports the reason/,
  );
});

it('a job that no pod can run says why it needs a host', () => {
  const jobId = submit('web', { network: 'none' });
  expect(scene.explain(jobId)?.summary).toContain('no pod can run it, because it has network: none');
});

it("a job without a command is told how to look up its image's entrypoint", () => {
  const jobId = submit('web', { command: '' });
  expect(scene.explain(jobId)?.summary).toMatch(/ENTRYPOINT.*docker image inspect .* app/);
});

it('a job with a misspelt pod template is offered the templates of its queue', () => {
  const jobId = submit('web', { podTemplate: 'defualt' });
  expect(scene.explain(jobId)?.hindrances[0]?.remedy).toContain('submit it with one of the templates default; or');
});

it('a launcher rejects a command for what a pod lacks, not for being a command', () => {
  const task = { ...(aSpec({}).task as ExecTask), image: 'app', user: 'root' };
  const { rejections } = searchWorkers(scene.machine.workers(), { task, queue: 'web', workerLabels: {} });
  expect(rejections).toEqual([{ need: 'running in a pod', workers: 1, workerIds: ['k1'] }]);
});
