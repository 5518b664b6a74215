import { SynodClientError, type SynodClient } from '@synod/client';
import { describeFailure } from '../errors/failure.js';
import type { ImportedSchedule } from './crontab-schedules.js';
import type { MailTo } from './mail-to.js';

/**
 * Creates the notifications that implement MAILTO for the imported schedules. Earlier versions used an on-failure job
 * that ran sendmail instead. A schedule keeps that job if its notification can't send email.
 */
export async function setMails(
  client: SynodClient,
  imported: readonly ImportedSchedule[],
): Promise<{ readonly schedules: readonly ImportedSchedule[]; readonly notes: readonly string[] }> {
  const problems = new Map<string, string>();
  const schedules: ImportedSchedule[] = [];
  for (const schedule of imported) {
    const { mailTo, oldMail: onFailure, spec } = schedule;
    if (mailTo && !problems.has(mailTo.name)) problems.set(mailTo.name, await setMail(client, mailTo));
    const keepsOld = mailTo && onFailure && problems.get(mailTo.name) !== '';
    schedules.push(keepsOld ? { ...schedule, spec: { ...spec, job: { ...spec.job, onFailure } } } : schedule);
  }
  const notes = Array.from(problems, ([name, problem]) =>
    problem === ''
      ? `MAILTO is the notification ${name}; try it: synod notify test ${name}`
      : `MAILTO: ${problem}; then import again. Until then only the sendmail jobs of earlier imports are sure to tell of failures`,
  );
  return { schedules, notes };
}

/**
 * Creates the notification, keeping the spec of an existing one. Returns the reason why it can't send email, or an
 * empty string if it can.
 */
async function setMail({ notifications }: SynodClient, { name, spec: fresh }: MailTo): Promise<string> {
  try {
    const { spec = fresh } = (await notifications.list()).find((known) => known.name === name) ?? {};
    // Leave the notification alone if a user has added a URL as a receiver. `list` redacts URLs, so writing the spec
    // back would corrupt it.
    if (!spec.to.every((to) => to.startsWith('mailto:'))) return '';
    return (await notifications.set(name, spec)).warnings.join('; ');
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code === 'unavailable') throw error;
    return `the notification ${name} can't be set (${describeFailure(error).line})`;
  }
}
