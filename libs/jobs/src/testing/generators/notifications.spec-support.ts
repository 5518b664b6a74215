import { ALERTS } from '../../model/records/cluster/notification.js';
import { QUEUES, SCHEDULES, seenRevision, someApplyTerms, uses } from './situation.spec-support.js';
import type { Generators } from './situation.spec-support.js';

const NOTIFICATIONS = ['on-call', 'on-call/x'] as const;
const RECEIVERS = ['https://example.org/alerts', 'slack:https://example.org/chat'] as const;
const ALERT_LEVELS: Readonly<Record<string, number>> = { signal: 10, allowedFailure: 13 };
const MEMBERS = ['c1', 'c2'] as const;
const COMPONENTS = ['c1/history', 'c2/events'] as const;

export const NOTIFICATION_GENERATORS: Generators<
  'setNotification' | 'deleteNotification' | 'redriveNotification' | 'reviewIncidents' | 'reportMessage'
> = {
  setNotification: (situation) => {
    const { dice } = situation;
    const notification = {
      to: [dice.pick(RECEIVERS), ...dice.subset(['mailto:ops@example.org'])],
      on: ALERTS.filter((alert) => alert === 'failed' || uses(situation, ALERT_LEVELS[alert] ?? 8, 0.7)),
      queue: dice.chance(0.2) ? dice.pick(QUEUES) : '',
      schedule: dice.chance(0.1) ? dice.pick(SCHEDULES) : '',
      labels: dice.chance(0.1) ? { zone: 'a' } : {},
      signingKey: dice.pick(['whsec_b2xk', 'whsec_bmV3']),
    };
    return {
      type: 'setNotification',
      name: dice.pick(NOTIFICATIONS),
      notification,
      keepsKey: dice.chance(0.5),
      ...someApplyTerms(situation),
    };
  },

  deleteNotification: (situation) => ({
    type: 'deleteNotification',
    name: situation.dice.pick(NOTIFICATIONS),
    ...someApplyTerms(situation),
  }),

  redriveNotification: ({ dice, view }) => {
    const failed = dice.pick(view.notifications.outbox().filter(({ failedTries }) => failedTries > 0));
    return { type: 'redriveNotification', name: failed?.incident.notification ?? dice.pick(NOTIFICATIONS) };
  },

  reviewIncidents: (situation) => {
    const { dice, view, nowMs } = situation;
    const late = dice.subset(view.listSchedules('', 10)).map(({ scheduleId, revision }) => ({
      scheduleId,
      revision: seenRevision(situation, revision),
      nominalMs: nowMs - 100,
    }));
    return {
      type: 'reviewIncidents',
      late,
      membersAway: dice.subset(MEMBERS),
      membersBack: dice.subset(MEMBERS),
      membersRemoved: dice.chance(0.1) ? dice.subset(MEMBERS) : [],
      ...(uses(situation, 13, 0.4) && {
        components: {
          degraded: dice.subset(COMPONENTS).map((id) => ({ id, reason: 'it threw' })),
          recovered: dice.subset(COMPONENTS),
        },
      }),
      ...(uses(situation, 12, 0.4) && { backlog: { warnings: dice.subset(['The backlog is nearly full.']) } }),
    };
  },

  reportMessage: (situation) => {
    const { dice, view } = situation;
    const error = dice.pick(['', 'connection refused', 'HTTP status 500']);
    return {
      type: 'reportMessage',
      order: dice.pick(view.notifications.outbox())?.order ?? 1,
      error,
      isRefused: error !== '' && dice.chance(0.3),
      ...(error !== '' && uses(situation, 10, 0.3) && { retryAfterMs: 1_000 }),
    };
  },
};
