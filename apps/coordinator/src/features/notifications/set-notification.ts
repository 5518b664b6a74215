import { randomBytes } from 'node:crypto';
import { parseReceiver } from '@synod/contracts';
import type { Command, JobsView, NotificationSpec } from '@synod/jobs';
import { NO_MAIL_SERVER } from './send.js';

type SetNotification = Extract<Command, { readonly type: 'setNotification' }>;

const KEY_BYTES = 32;

/** Returns the command that sets a notification. It carries a new signing key, in case there is none yet. */
export function setNotificationCommand(name: string, spec: NotificationSpec): SetNotification {
  const newKey = sendsTo(spec, 'webhook') ? `whsec_${randomBytes(KEY_BYTES).toString('base64')}` : '';
  const keepsKey = hasUrl(spec) && spec.signingKey === undefined;
  return { type: 'setNotification', name, notification: keepsKey ? { ...spec, signingKey: newKey } : spec, keepsKey };
}

/** Returns the key that was generated for an applied command, if the cluster has stored that key. Otherwise empty. */
export function generatedSigningKey(view: JobsView, { name, notification, keepsKey }: SetNotification): string {
  const { signingKey = '' } = notification;
  return keepsKey && view.notifications.get(name)?.spec.signingKey === signingKey ? signingKey : '';
}

/** Returns what will go wrong with a notification because of this coordinator's settings. */
export function notificationWarnings(
  { canMail, makesPlainBackups }: { readonly canMail: boolean; readonly makesPlainBackups: boolean },
  spec: NotificationSpec,
): string[] {
  const warnings = [];
  if (sendsTo(spec, 'mail') && !canMail) warnings.push(NO_MAIL_SERVER);
  if (hasUrl(spec) && makesPlainBackups)
    warnings.push(
      'its URLs are secret, so backups fail from now on unless they are encrypted: start every coordinator with --backup-key-file',
    );
  return warnings;
}

function hasUrl(spec: NotificationSpec): boolean {
  return sendsTo(spec, 'webhook') || sendsTo(spec, 'slack');
}

function sendsTo({ to }: NotificationSpec, kind: string): boolean {
  return to.some((receiver) => parseReceiver(receiver)?.kind === kind);
}
