import { SynodClientError, type SynodClient } from '@synod/client';
import { describeFailure } from '../errors/failure.js';
import type { ImportedSchedule } from './crontab-schedules.js';
import type { MailTo } from './mail-to.js';

/**
 * Creates the email notifications that replace a crontab's MAILTO setting for the imported schedules. A schedule may
 * already have an on-failure job that runs sendmail, from a previous import. That job is kept if the notification can't
 * send email, so that failures are still reported.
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
    // If a user has added a URL as a receiver, don't write the notification back. `list` hides the secret part of each
    // URL, so writing its result back would overwrite the real URL.
    if (!spec.to.every((to) => to.startsWith('mailto:'))) return '';
    return (await notifications.set(name, spec)).warnings.join('; ');
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code === 'unavailable') throw error;
    return `the notification ${name} can't be set (${describeFailure(error).line})`;
  }
}
