import type { JobsView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';

export function addNotificationMetrics(
  metrics: ExposedMetrics,
  { notifications }: Pick<JobsView, 'notifications'>,
): void {
  metrics.observed(
    'synod_notification_unsent_messages',
    'Undelivered messages that are still being retried (waiting) or were given up on (dead)',
    ['notification', 'state'],
    () => {
      const outbox = notifications.outbox();
      return notifications.all().flatMap(({ name: notification }) => {
        const unsent = outbox.filter(({ incident }) => incident.notification === notification);
        const dead = unsent.filter(({ nextTryMs }) => nextTryMs === undefined).length;
        return [
          { value: unsent.length - dead, labels: { notification, state: 'waiting' } },
          { value: dead, labels: { notification, state: 'dead' } },
        ];
      });
    },
  );
}
