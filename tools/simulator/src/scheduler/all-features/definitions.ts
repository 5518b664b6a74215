import type {
  WireNotificationSpecInput,
  WireQueueSettingsInput,
  WireScheduleSpecInput,
  WireWorkdaysSpecInput,
} from '@synod/wire';
import { anyJob, PARAMETERS } from './job-shapes.js';
import { QUEUES, WORKDAY_SETS } from './scene.js';
import type { Scene } from './scene.js';

export const WEBHOOK_KEYS = ['the-first-key-of-the-webhook', 'the-second-key-of-the-webhook'] as const;

export const OVERLAP_POLICIES = [
  'OVERLAP_POLICY_SKIP',
  'OVERLAP_POLICY_BUFFER_ONE',
  'OVERLAP_POLICY_BUFFER_ALL',
  'OVERLAP_POLICY_CANCEL_OTHER',
  'OVERLAP_POLICY_TERMINATE_OTHER',
  'OVERLAP_POLICY_ALLOW_ALL',
] as const;

export function someSchedule(scene: Scene): WireScheduleSpecInput {
  const { random } = scene;
  const timing = random.pick([
    { interval: { everyMs: 3_000 } },
    { cron: { expression: '*/4 * * * * *', timeZone: 'Europe/Berlin' } },
    { cron: { expression: '0 3 * * *', timeZone: 'America/New_York' } },
    { onRequest: true },
  ]);
  const isTimed = !('onRequest' in timing);
  const webhook = { verify: 'WEBHOOK_VERIFICATION_TOKEN', key: random.pick(WEBHOOK_KEYS), keyGraceMs: 5_000 } as const;
  return {
    timing,
    job: anyJob(scene),
    overlap: random.pick(OVERLAP_POLICIES),
    ...(isTimed && {
      catchUp: random.pick(['CATCH_UP_POLICY_NONE', 'CATCH_UP_POLICY_LATEST', 'CATCH_UP_POLICY_ALL'] as const),
    }),
    ...(isTimed && random.chance(0.5) && { lateMs: 1_000 }),
    ...(isTimed && random.chance(0.3) && { workdays: random.pick(WORKDAY_SETS) }),
    ...(random.chance(0.4) && { params: PARAMETERS }),
    ...(random.chance(0.7) && { webhook }),
  };
}

export function someQueueSettings({ random }: Scene): WireQueueSettingsInput {
  const rate = { tokens: 10, perMs: 1_000, burst: random.integer(1, 5) };
  return {
    maxRunning: random.pick([0, 0, 4]),
    maxRunningPerKey: random.pick([0, 1, 2]),
    fair: random.chance(0.4),
    ...(random.chance(0.3) && { rate }),
    ...(random.chance(0.3) && { ratePerKey: rate }),
    ...(random.chance(0.2) && { weight: random.integer(1, 3) }),
    ...(random.chance(0.2) && { maxUnfinished: random.integer(10, 40) }),
    ...(random.chance(0.2) && { maxPriority: random.integer(0, 1) }),
    ...(random.chance(0.2) && { placement: 'PLACEMENT_POLICY_ROUND_ROBIN' }),
  };
}

/** Creates working days that include today about half of the time. */
export function someWorkdays({ random, timeMs }: Scene): WireWorkdaysSpecInput {
  const today = new Date(timeMs()).toISOString().slice(0, 10);
  return { weekdays: ['mon', 'wed', 'fri'], ...(random.chance(0.5) ? { also: [today] } : { except: [today] }) };
}

/** Creates a notification by mail. The coordinators have no mail server, so each delivery fails and is retried. */
export function someNotification({ random }: Scene): WireNotificationSpecInput {
  const to = [random.pick(['mailto:ops@example.org', 'mailto:dev@example.org'])];
  if (random.chance(0.3)) return { to, on: ['failed', 'signal'], queue: random.pick(QUEUES) };
  return { to, on: ['failed', 'late', 'workerLost', 'cluster', 'signal'] };
}
