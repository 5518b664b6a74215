import { createHash } from 'node:crypto';
import type { NotificationSpec } from '@synod/client';

/** The label by which the notification of a MAILTO finds its jobs. */
export const MAIL_LABEL = 'mailto';

export interface MailTo {
  readonly name: string;
  readonly spec: NotificationSpec;
}

/** One notification for all lines and files with the same addresses; undefined when there are none. */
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
