import { randomBytes } from 'node:crypto';
import { parseReceiver, shownReceiver } from '@synod/contracts';
import type { Command, JobsView, NotificationSpec } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { keyOfFirstAnswer } from '../writes/index.js';
import { NO_MAIL_SERVER } from './send.js';

type SetNotification = Extract<Command, { readonly type: 'setNotification' }>;

const KEY_BYTES = 32;

/** The hosts of chat services that refuse the JSON of a plain webhook. */
const CHAT_HOSTS = {
  discord: /(^|\.)discord(app)?\.com$/,
  teams: /\.(webhook\.office|environment\.api\.powerplatform)\.com$/,
};

/** Returns the command that sets a notification. It carries a new signing key, in case there is none yet. */
export function setNotificationCommand(name: string, spec: NotificationSpec): SetNotification {
  const newKey = sendsTo(spec, 'webhook') ? `whsec_${randomBytes(KEY_BYTES).toString('base64')}` : '';
  const keepsKey = hasUrl(spec) && spec.signingKey === undefined;
  return { type: 'setNotification', name, notification: keepsKey ? { ...spec, signingKey: newKey } : spec, keepsKey };
}

/** Returns the signing key that the command carries in case its notification has none yet. */
export function offeredSigningKey({ notification, keepsKey }: SetNotification): string | undefined {
  return keepsKey ? notification.signingKey : undefined;
}

/** Returns the key that was generated for an applied command, if the cluster has stored that key. Otherwise empty. */
export function generatedSigningKey(view: JobsView, command: SetNotification, call: CallContext): string {
  const stored = view.notifications.get(command.name)?.spec.signingKey;
  return (stored === offeredSigningKey(command) ? stored : keyOfFirstAnswer(call, stored)) ?? '';
}

/** Returns what will go wrong with a notification because of this coordinator's settings. */
export function notificationWarnings(
  { canMail, makesPlainBackups }: { readonly canMail: boolean; readonly makesPlainBackups: boolean },
  spec: NotificationSpec,
): string[] {
  const warnings = spec.to.flatMap(missingKindWarnings);
  if (sendsTo(spec, 'mail') && !canMail) warnings.push(NO_MAIL_SERVER);
  if (hasUrl(spec) && makesPlainBackups)
    warnings.push(
      'its URLs are secret, so backups fail from now on unless they are encrypted: start every coordinator with --backup-key-file',
    );
  return warnings;
}

function missingKindWarnings(to: string): string[] {
  const receiver = parseReceiver(to);
  if (receiver?.kind !== 'webhook') return [];
  return Object.entries(CHAT_HOSTS)
    .filter(([, hosts]) => hosts.test(receiver.url.hostname))
    .map(([kind]) => `${shownReceiver(to)} takes only its own format: write ${kind}: before it`);
}

function hasUrl({ to }: NotificationSpec): boolean {
  return to.some((receiver) => parseReceiver(receiver)?.kind !== 'mail');
}

function sendsTo({ to }: NotificationSpec, kind: string): boolean {
  return to.some((receiver) => parseReceiver(receiver)?.kind === kind);
}
