import { HOST_LOSSES_LEVEL, RETRY_ADVICE_LEVEL, SHARING_LEVEL } from '@synod/jobs';
import { DELAY_MAX_MS } from '@synod/wire';
import { endOf, reports, TestCoordinator } from './agent-session.spec-support.js';

it.each([
  [SHARING_LEVEL - 1, '5000', { outcome: 'failed', errorType: 'SnoozeRefused' }],
  [SHARING_LEVEL, '5000', { outcome: 'snoozed', snoozeMs: 5_000 }],
  [SHARING_LEVEL, '18446744073709551615', { outcome: 'snoozed', snoozeMs: DELAY_MAX_MS }],
])('at feature level %d, a snooze of %s ms is acknowledged and recorded as %j', async (level, snoozeMs, recorded) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const end = { outcome: 'ATTEMPT_STATE_FAILED', errorType: 'SnoozeRefused', snoozeMs };
  await session.receive(reports(1, [endOf(coordinator.state, jobId, end)]));
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  expect(coordinator.state.machine.job(jobId)?.attempts[0]?.end).toMatchObject(recorded);
});

it.each([
  [HOST_LOSSES_LEVEL - 1, 1],
  [HOST_LOSSES_LEVEL, 0],
])('at feature level %d, a loss that the host caused is acknowledged and counts as %d', async (level, lostAttempts) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level });
  const { stream, session } = await coordinator.open();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const report = endOf(coordinator.state, jobId, { outcome: 'ATTEMPT_STATE_LOST' });
  await session.receive(reports(1, [{ ...report, causedByHost: true }]));
  await coordinator.applyNext();
  expect(stream.acknowledged).toEqual(['1']);
  expect(coordinator.state.machine.job(jobId)).toMatchObject({ state: 'ready', lostAttempts });
});

it.each([
  [RETRY_ADVICE_LEVEL, 2, 'waiting', /^$/],
  [RETRY_ADVICE_LEVEL, 5_000, 'failed', /out of range/],
  [RETRY_ADVICE_LEVEL - 1, 2, 'failed', /feature level/],
])('at feature level %d, a request for one of %d tries is acknowledged', async (level, maxAttempts, state, note) => {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level });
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
