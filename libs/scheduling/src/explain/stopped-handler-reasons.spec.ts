import { explainJob } from './explain.js';
import { Scene } from './scene.spec-support.js';

const JOB = { task: { kind: 'handler', handler: 'sync', payload: '' } } as const;
const WORKER = {
  workerId: 'w1',
  incarnation: 1,
  labels: {},
  capacity: 2,
  runsExec: false,
  handlers: ['sync'],
  version: '',
  host: '',
};

it.each([
  ['its hung handler returns', 'w1'],
  ['another worker is free', 'w2'],
])('a job says that it waits until %s, and holds no other job back', (_, workerId) => {
  const scene = new Scene(false);
  scene.command({ type: 'openAgentSession', worker: WORKER, held: [] });
  const jobId = scene.submitOne(JOB);
  scene.settle();
  scene.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'lost' });
  const stoppedHandlers = [{ jobId, attempt: 1, steps: ['copy'] }];
  scene.command({ type: 'openAgentSession', worker: WORKER, held: [], stoppedHandlers });
  const next = scene.submitOne(JOB);
  scene.settle();
  expect(scene.machine.activeAttempts('w1')).toMatchObject([{ jobId: next }]);
  expect(explainJob(scene.machine, jobId)).toMatchObject({
    summary: expect.stringContaining('previous attempt is still running the step "copy" on w1') as string,
    hindrances: [{ code: 'handlerRunning' }],
  });

  scene.command({ type: 'openAgentSession', worker: { ...WORKER, workerId }, held: [] });
  scene.settle();
  expect(scene.machine.job(jobId)?.attempts[1]?.workerId).toBe(workerId);
});

it('the next job of a unique key names the handler that it waits for, and how to end the wait', () => {
  const scene = new Scene(false);
  scene.command({ type: 'openAgentSession', worker: WORKER, held: [] });
  const jobId = scene.submitOne({ ...JOB, uniqueKey: 'k', maxLostAttempts: 1 });
  scene.settle();
  scene.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'lost' });
  const stoppedHandlers = [{ jobId, attempt: 1, steps: ['copy'] }];
  scene.command({ type: 'openAgentSession', worker: WORKER, held: [], stoppedHandlers });
  const next = scene.submitOne({ ...JOB, uniqueKey: 'k' });
  expect(explainJob(scene.machine, next)?.hindrances).toEqual([
    {
      code: 'handlerRunning',
      message: `the handler of ${jobId} was told to stop, but is still running the step "copy" on w1`,
      remedy: expect.stringContaining(`synod job cancel ${jobId} --force`) as string,
      untilMs: scene.machine.job(next)?.waitsUntilMs,
    },
  ]);
});
