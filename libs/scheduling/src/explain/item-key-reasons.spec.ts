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
