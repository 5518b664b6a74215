import type { Schedule } from '@synod/client';
import { formatDuration } from '@synod/config';
import { localTime } from './times.js';

/** Returns the lines of `schedule show` about the schedule's webhook, or none if it has no webhook. */
export function webhookLines({
  scheduleId,
  spec: { webhook },
  previousWebhookKeyUntilMs,
}: Schedule): [string, string][] {
  if (webhook === undefined) return [];
  const grace = webhook.keyGraceMs ? `, key grace ${formatDuration(webhook.keyGraceMs)}` : '';
  const lines: [string, string][] = [['webhook', `POST /v1/hooks/${scheduleId}, verify ${webhook.verify}${grace}`]];
  if (previousWebhookKeyUntilMs !== undefined) lines.push(['old key', `until ${localTime(previousWebhookKeyUntilMs)}`]);
  return lines;
}

/** Tells the user a key that was generated for a schedule's webhook. */
export function webhookKeyText(scheduleId: string, key: string): string {
  return `senders to POST /v1/hooks/${scheduleId} need this key, which is shown this once: ${key}`;
}
