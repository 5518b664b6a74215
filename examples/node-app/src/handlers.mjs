import { UnrecoverableError } from '@synod/client';
import { reportFailures, sendInvoice } from './jobs.mjs';

const DEFAULT_PAUSE_SECONDS = 60;

/** `sendMail(mail, signal)` resolves with the mail service's HTTP response. */
export function createHandlers({ client, sendMail }) {
  const invoices = sendInvoice.handler(async ({ payload: { orderId }, signal, log, snooze }) => {
    log(`sending the invoice for order ${orderId}`);
    const { ok, status, headers } = await sendMail({ subject: `Invoice for order ${orderId}` }, signal);
    // A rate limit is nobody's fault, so waiting for it doesn't use up a try.
    if (status === 429) snooze(1_000 * (Number(headers.get('retry-after')) || DEFAULT_PAUSE_SECONDS));
    if (status >= 500) throw new Error(`the mail service is down (${status})`);
    if (!ok) throw new UnrecoverableError(`the mail service refused the invoice (${status})`);
    return { orderId };
  });

  const report = reportFailures.handler(async ({ log }) => {
    const { total } = await client.bulk.count({ queue: 'mail', states: ['failed'] });
    log(`failed invoices: ${total}`);
    return total;
  });

  return [invoices, report];
}
