import { SynodClientError, type SynodClient } from '@synod/client';
import { describeFailure } from '../errors/failure.js';
import type { ImportedSchedule } from './crontab-schedules.js';
import type { MailTo } from './mail-to.js';

/** Makes the notifications of these schedules. Where one can't mail, its schedules keep the mail that an earlier import gave them. */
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

/** Says what keeps it from mailing; empty: nothing. One that is there stays as it is. */
async function setMail({ notifications }: SynodClient, { name, spec: fresh }: MailTo): Promise<string> {
  try {
    const { spec = fresh } = (await notifications.list()).find((known) => known.name === name) ?? {};
    // Somebody has added a URL, which lists don't show whole.
    if (!spec.to.every((to) => to.startsWith('mailto:'))) return '';
    return (await notifications.set(name, spec)).warnings.join('; ');
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code === 'unavailable') throw error;
    return `the notification ${name} can't be set (${describeFailure(error).line})`;
  }
}
