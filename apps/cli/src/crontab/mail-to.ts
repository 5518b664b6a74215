import { createHash } from 'node:crypto';
import type { NotificationSpec } from '@synod/client';

/** The label on jobs imported from a crontab with MAILTO. The email notification finds its jobs by this label. */
export const MAIL_LABEL = 'mailto';

export interface MailTo {
  readonly name: string;
  readonly spec: NotificationSpec;
}

/**
 * Builds the email notification for a crontab's MAILTO setting. Settings with the same addresses share one
 * notification, even across files. Returns undefined if there are no addresses.
 */
export function mailToOf(setting = ''): MailTo | undefined {
  const addresses = [...new Set(setting.split(/[\s,]+/))].filter((address) => address !== '').sort();
  const [first] = addresses;
  if (first === undefined) return undefined;
  const hash = createHash('sha256').update(addresses.join()).digest('hex').slice(0, 8);
  const key = `${first.replace(/[^A-Za-z0-9].*/, '').slice(0, 20)}-${hash}`;
  return {
    name: `mailto-${key}`,
    spec: { to: addresses.map((address) => `mailto:${address}`), labels: { [MAIL_LABEL]: key } },
  };
}
