// What the web server and the worker both know about the jobs.
import { defineHandler } from '@synod/client';

export const sendInvoice = defineHandler('send-invoice', {
  queue: 'mail',
  retry: { maxAttempts: 5, initialMs: 1_000 },
  startToCloseTimeoutMs: 300_000,
});

export const reportFailures = defineHandler('report-failures', { queue: 'reports' });

/** Setting a schedule again changes nothing, so every worker does it when it starts. */
export async function setSchedules(client) {
  await client.schedules.set('failed-invoices', {
    cron: '0 7 * * *',
    timeZone: 'Europe/Berlin',
    job: reportFailures.job(),
  });
}
