import { OVERLAP_POLICIES, someSchedule, someWorkdays, WEBHOOK_KEYS } from './definitions.js';
import { acknowledge, SCHEDULES, WORKDAY_SETS } from './scene.js';
import type { Action } from './scene.js';

const setSchedule: Action = (scene) =>
  scene.api.call('SetSchedule', { scheduleId: scene.random.pick(SCHEDULES), spec: someSchedule(scene) });

const trigger: Action = async (scene) => {
  const { api, random } = scene;
  const answer = await api.attempt('TriggerSchedule', {
    scheduleId: random.pick(SCHEDULES),
    idempotencyKey: `key-${scene.nextNumber()}`,
    ...(random.chance(0.6) && { overlap: random.pick(OVERLAP_POLICIES) }),
    ...(random.chance(0.2) && { params: { region: 'us' }, date: '2020-02-29' }),
  });
  acknowledge(scene, answer?.jobId);
};

/** Backfills a few runs of a schedule that is due every few seconds, or of one that is due daily. */
const backfill: Action = async ({ api, random, timeMs }) => {
  const scheduleId = random.pick(SCHEDULES);
  const { schedule } = (await api.call('GetSchedule', { scheduleId })) ?? {};
  const toMs = timeMs() - 60_000;
  const isDaily = schedule?.spec?.timing?.cron?.expression === '0 3 * * *';
  await api.attempt('BackfillSchedule', {
    scheduleId,
    fromMs: toMs - (isDaily ? 3 * 86_400_000 : 10_000),
    toMs,
    overlap: random.pick(['OVERLAP_POLICY_BUFFER_ALL', 'OVERLAP_POLICY_ALLOW_ALL'] as const),
  });
};

const deliverWebhook: Action = async (scene) => {
  const { api, random } = scene;
  const headers = {
    authorization: `Bearer ${random.pick(WEBHOOK_KEYS)}`,
    'content-type': 'application/json',
    'idempotency-key': `delivery-${random.integer(1, 6)}`,
  };
  acknowledge(scene, (await api.post({ scheduleId: random.pick(SCHEDULES), headers, body: '{"ref": "main"}' }))?.jobId);
};

export const SCHEDULE_ACTIONS: readonly Action[] = [
  setSchedule,
  setSchedule,
  setSchedule,
  trigger,
  trigger,
  backfill,
  deliverWebhook,
  deliverWebhook,
  deliverWebhook,
  async ({ api, random, wait }) => {
    const scheduleId = random.pick(SCHEDULES);
    await api.call('PauseSchedule', { scheduleId, reason: 'simulated' });
    for (const key of WEBHOOK_KEYS)
      await api.post({ scheduleId, headers: { authorization: `Bearer ${key}` }, body: '{}' });
    await wait(random.between(0, 2_000));
    await api.call('ResumeSchedule', { scheduleId });
  },
  ({ api, random }) => api.call('DeleteSchedule', { scheduleId: random.pick(SCHEDULES) }),
  (scene) => scene.api.call('SetWorkdays', { name: scene.random.pick(WORKDAY_SETS), spec: someWorkdays(scene) }),
  (scene) => scene.api.call('SetWorkdays', { name: scene.random.pick(WORKDAY_SETS), spec: someWorkdays(scene) }),
  ({ api, random }) => api.call('DeleteWorkdays', { name: random.pick(WORKDAY_SETS) }),
];
