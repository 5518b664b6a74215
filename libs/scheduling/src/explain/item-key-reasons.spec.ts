import { CHILD_JOBS_LABEL } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { aSpec } from '../planner.spec-support.js';
import { Scene } from './scene.spec-support.js';

it('a workflow whose items have no jobs because their keys are paused names those keys', () => {
  const scene = new Scene();
  scene.setQueue({ maxRunningPerKey: 1 });
  for (const limitKey of ['a', 'b']) {
    scene.command({ type: 'pauseQueueKey', queue: 'default', limitKey, paused: true, reason: '' });
  }
  const job = aSpec({ limitKeyFrom: 'item', array: { size: 0, maxRunning: 1, maxFailed: 0 } });
  const task: JobSpec['task'] = { kind: 'workflow', steps: [{ name: 'each', needs: {}, items: ['a', 'a', 'b'], job }] };
  const jobId = scene.submitOne({ task });
  expect(scene.explain(jobId)?.hindrances).toMatchObject([
    { code: 'keyPaused', childJob: `${jobId}.each`, message: expect.stringContaining('key a ') as string },
    { code: 'keyPaused', childJob: `${jobId}.each`, message: expect.stringContaining('key b ') as string },
  ]);
});

it('an item whose place has gone to another during a pause waits for its step', () => {
  const scene = new Scene(false);
  const pause = (paused: boolean) =>
    scene.command({ type: 'pauseQueueKey', queue: 'default', limitKey: 'a', paused, reason: '' });
  scene.newestLevel();
  scene.open('w1', { capacity: 4, labels: { [CHILD_JOBS_LABEL]: '' } });
  scene.setQueue({ maxRunningPerKey: 1 });
  const job = aSpec({ limitKeyFrom: 'item', array: { size: 0, maxRunning: 1, maxFailed: 0 } });
  const jobId = scene.submitOne({
    task: { kind: 'workflow', steps: [{ name: 'each', needs: {}, items: ['a', 'b'], job }] },
  });
  const item = scene.machine.liveChild(scene.machine.liveChild(jobId, 0)?.jobId ?? '', 0)?.jobId ?? '';
  pause(true);
  scene.waitLong();
  scene.settle();
  pause(false);
  scene.settle();
  expect(scene.job(item)?.waitReason).toBe('stepFull');
  expect(scene.codes(item)).toEqual(['arrayFull']);
});
