import { SynodClientError, type SynodClient } from '@synod/client';
import { describeFailure } from '../errors/failure.js';
import type { ImportedSchedule } from './crontab-schedules.js';
import type { MailTo } from './mail-to.js';

/**
 * Creates email notifications for schedules imported from a crontab, as the equivalent of the crontab's MAILTO setting.
 * An earlier import may have given a schedule an on-failure job that runs sendmail. If the new notification can't send
 * email, that job is kept, so that failures are still reported.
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
 * Creates an email notification. If it already exists, its settings are kept. Returns the reason why the notification
 * can't send email, or an empty string if it can.
 */
async function setMail({ notifications }: SynodClient, { name, spec: fresh }: MailTo): Promise<string> {
  try {
    const { spec = fresh } = (await notifications.list()).find((known) => known.name === name) ?? {};
    // Don't save the notification if one of its receivers is a URL instead of an email address. `notifications.list`
    // masks the secret part of each URL, so saving would replace the real URL with the masked one.
    if (!spec.to.every((to) => to.startsWith('mailto:'))) return '';
    return (await notifications.set(name, spec)).warnings.join('; ');
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code === 'unavailable') throw error;
    return `the notification ${name} can't be set (${describeFailure(error).line})`;
  }
}
