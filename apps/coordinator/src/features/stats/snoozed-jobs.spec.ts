import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { anEnd, aWorker, TestState } from '../../testing/basics.spec-support.js';
import { readyForMs } from './job-times.js';

it('the time of a snooze does not count as waiting for a worker', () => {
  const state = new TestState('c1');
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
  const [jobId = ''] = state.submit(1);
  state.apply({ type: 'assignJobs', assignments: [state.assignment(jobId, 'w1')] });
  const atMs = state.machine.job(jobId)?.submittedAtMs ?? 0;
  const end = anEnd({ outcome: 'failed', snoozeMs: 60_000 });
  const report = { ...state.refOf(jobId), startedAtMs: atMs, finishedAtMs: atMs, end };
  state.apply({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [report] });
  expect(readyForMs(state.machine.job(jobId), atMs + 60_250)).toBe(250);
});
