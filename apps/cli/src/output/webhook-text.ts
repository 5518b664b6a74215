import type { RefusedDelivery, Schedule, WebhookRefusals } from '@synod/client';
import { formatDuration } from '@synod/config';
import { counted } from '../text/counted.js';
import { localTime } from './times.js';

/** Returns the lines of `schedule show` about the schedule's webhook, or none if it has no webhook. */
export function webhookLines({
  scheduleId,
  spec: { webhook },
  previousWebhookKeyUntilMs,
  webhookRefusals,
}: Schedule): [string, string][] {
  if (webhook === undefined) return [];
  const grace = webhook.keyGraceMs ? `, key grace ${formatDuration(webhook.keyGraceMs)}` : '';
  const onSkip = webhook.onSkip === undefined ? '' : `, on skip ${webhook.onSkip}`;
  const lines: [string, string][] = [
    ['webhook', `POST /v1/hooks/${scheduleId}, verify ${webhook.verify}${grace}${onSkip}`],
  ];
  if (previousWebhookKeyUntilMs !== undefined) lines.push(['old key', `until ${localTime(previousWebhookKeyUntilMs)}`]);
  return webhookRefusals === undefined ? lines : [...lines, ...refusalLines(webhookRefusals)];
}

function refusalLines({ deliveries, dropped, unverified, missingCoordinators }: WebhookRefusals): [string, string][] {
  const lines = deliveries.toReversed().map((delivery): [string, string] => ['refused', refusedText(delivery)]);
  if (dropped > 0) lines.push(['refused', `${dropped} more, no longer listed`]);
  for (const { code, count, lastAtMs } of unverified) {
    lines.push(['unverified', `${counted(count, 'request', 'requests')} got ${code}, the last ${localTime(lastAtMs)}`]);
  }
  if (missingCoordinators.length > 0) {
    lines.push(['unverified', `not known for ${missingCoordinators.join(', ')}, which did not answer`]);
  }
  return lines;
}

function refusedText({ atMs, status, code, deliveryId, event, sizeBytes }: RefusedDelivery): string {
  const facts = [
    `${status} ${code}`,
    deliveryId && `id ${deliveryId}`,
    event && `event ${event}`,
    counted(sizeBytes, 'byte', 'bytes'),
  ];
  return `${localTime(atMs)}: ${facts.filter((fact) => fact !== '').join(', ')}`;
}

/** Tells the user a key that was generated for a schedule's webhook. */
export function webhookKeyText(scheduleId: string, key: string): string {
  return `senders to POST /v1/hooks/${scheduleId} need this key, which is shown this once: ${key}`;
}
