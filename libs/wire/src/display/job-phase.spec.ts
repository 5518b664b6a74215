import { phaseOf, phaseText } from './job-phase.js';
import type { ShownJob } from './shown-job.js';

const STOPPED = { state: 'running', cancelRequested: true } as const;
const failure = { message: 'it timed out' };

it.each<[string, ShownJob]>([
  ['running', { state: 'running' }],
  ['cancelling', STOPPED],
  ['cancelling', { ...STOPPED, cleanUp: { state: 'aborted' } }],
  ['cleaning up', { ...STOPPED, state: 'waiting', waitReason: 'sleep', cleanUp: { state: 'running' } }],
  ['awaits approval', { ...STOPPED, state: 'waiting', waitReason: 'signal', cleanUp: { state: 'running' } }],
  ['stopping', { ...STOPPED, cleanUp: { state: 'timedOut', failure } }],
  ['cancelled', { ...STOPPED, state: 'cancelled', finishedAtMs: 5 }],
  ['waiting', { state: 'waiting', waitReason: 'snooze' }],
  ['polling', { state: 'waiting', waitReason: 'snooze', spec: { poll: {} } }],
  ['awaits turn', { state: 'running', parts: { turn: 'wanted' } }],
  ['failed (expected)', { state: 'failed', expectedError: true }],
  ['succeeded (marked)', { state: 'succeeded', markedSucceeded: true }],
  ['succeeded with failures', { state: 'succeeded', parts: { allowedFailures: 1 } }],
])('a job is shown as "%s" if it has the fields %j', (text, job) => {
  expect(phaseText(phaseOf(job) ?? '')).toBe(text);
});
