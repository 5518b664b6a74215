import { EXPECTED_ERRORS_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import { DELAY_MAX_MS } from '@synod/wire';
import { endOf, reports, TestCoordinator } from './agent-session.spec-support.js';

it.each([
  ['5000', { outcome: 'snoozed', snoozeMs: 5_000 }],
  ['18446744073709551615', { outcome: 'snoozed', snoozeMs: DELAY_MAX_MS }],
])('a snooze of %s ms is acknowledged and recorded as %j', async (snoozeMs, recorded) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const end = { outcome: 'ATTEMPT_STATE_FAILED', errorType: 'SnoozeRefused', snoozeMs };
  await session.receive(reports(1, [endOf(coordinator.state, jobId, end)]));
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  expect(coordinator.state.machine.job(jobId)?.attempts[0]?.end).toMatchObject(recorded);
});

it('a loss that the host caused is acknowledged, and does not count against the job', async () => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const report = endOf(coordinator.state, jobId, { outcome: 'ATTEMPT_STATE_LOST' });
  await session.receive(reports(1, [{ ...report, causedByHost: true }]));
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  expect(coordinator.state.machine.job(jobId)).toMatchObject({ state: 'ready', lostAttempts: 0 });
});

it.each([
  [2, 'waiting', /^$/],
  [5_000, 'failed', /out of range/],
])('a request for one of %d tries is acknowledged', async (maxAttempts, state, note) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const retryAdvice = { isRequested: true, delayMs: '18446744073709551615', defaultPolicy: { maxAttempts } };
  await session.receive(
    reports(1, [endOf(coordinator.state, jobId, { outcome: 'ATTEMPT_STATE_FAILED', retryAdvice })]),
  );
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  const job = coordinator.state.machine.job(jobId);
  expect(job?.state).toBe(state);
  expect(job?.attempts[0]?.end?.message).toMatch(note);
});

it.each([
  [EXPECTED_ERRORS_LEVEL - 1, 1],
  [EXPECTED_ERRORS_LEVEL, 0],
])('an expected error is acknowledged at level %d, and leaves %d dead letters', async (level, deadLetters) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(2);
  coordinator.assign(jobId);
  const end = { outcome: 'ATTEMPT_STATE_FAILED', expectedError: true };
  await session.receive(reports(1, [endOf(coordinator.state, jobId, end)]));
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  expect(coordinator.state.machine.queue('default')).toMatchObject({ deadLetters, counts: { assigned: 0 } });
});
