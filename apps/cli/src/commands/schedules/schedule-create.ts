import { SynodClientError, type JobSpec, type Schedule, type ScheduleSpec } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { noteSentFiles } from '../../files/sent-file-notices.js';
import { uploadBundles } from '../../files/upload.js';
import { withExamples } from '../../flags/flags.js';
import { execSpec, refuseExecFlags } from '../../job-options/exec-options.js';
import { refuseScheduleErrors, scheduleNotices } from '../../job-options/flag-notices.js';
import { httpSpec } from '../../job-options/http-options.js';
import { jobOptions } from '../../job-options/job-options.js';
import { addSecretFlags, handlerSecrets } from '../../job-options/secret-options.js';
import type { DefinitionFlags } from '../../schedule-options/schedule-edits.js';
import { doubtfulBounds, rulesOf, timingFieldsOf } from '../../schedule-options/schedule-options.js';
import { editedWebhook, webhookFields, withNewKey } from '../../schedule-options/webhook-options.js';
import type { CliSession } from '../../session/session.js';
import { payloadOf, refusePayload } from '../../values/payload-flags.js';
import { addDefinitionFlags, refuseKey, reportScheduleChange, type RevisionFlags } from './schedule-definition.js';

export function addCreate(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('create')
    .summary('create a schedule, or replace the one with this id')
    .description(
      'Creates a schedule. Without --cron or --every, it runs only when it is triggered. ' +
        'If the id exists, the schedule is replaced by what the flags specify, and the settings ' +
        'that it loses are listed. It keeps its on-failure job, and stays paused if it was paused. Use ' +
        'synod schedule edit to change individual settings.',
    )
    .usage('[options] <id> -- <command> [arguments…]  |  <id> --http <url>  |  <id> --handler <name>')
    .option('--paused', 'create the schedule paused');
  addDefinitionFlags(command, 'fail unless the schedule is at this revision; 0 means that it must not exist');
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    [
      'synod schedule create backup --cron "30 2 * * *" --time-zone Europe/Berlin -- /usr/local/bin/backup',
      'run every night at 02:30',
    ],
    [
      'synod schedule create poll --every 30s --overlap bufferOne -- ./poll.sh',
      'run every 30 seconds, one job at a time',
    ],
    ['synod schedule create deploy -- ./deploy.sh', 'store a job that runs only on request'],
  ]);
  command.action(
    async (id: string, words: string[], flags: DefinitionFlags & RevisionFlags & { readonly paused?: boolean }) => {
      const timingFields = timingFieldsOf(flags);
      const { timing } = timingFields;
      refuseKey(flags);
      const job = await jobOf(session, words, flags);
      const webhook = await webhookFields(session.io, flags);
      for (const line of doubtfulBounds(timing, flags)) session.note(line);
      const before = await findSchedule(session, id);
      const onFailure = job.onFailure ?? before?.spec.job.onFailure;
      const spec: ScheduleSpec = {
        ...timingFields,
        job: { ...job, ...(onFailure && { onFailure }) },
        ...rulesOf(flags),
        ...editedWebhook(undefined, webhook),
      };
      refuseScheduleErrors(spec, flags, before?.spec);
      const { ifRevision, paused = false } = flags;
      await noteSentFiles(session, job);
      await uploadBundles(session.client, [job]);
      const set = await session.client.schedules.set(id, spec, {
        paused,
        ...(ifRevision === undefined ? {} : { ifRevision }),
      });
      for (const notice of scheduleNotices(spec)) session.note(notice);
      await reportScheduleChange(
        session,
        id,
        withNewKey(set, flags, webhook),
        before?.spec,
        spec,
        '; to change single things: synod schedule edit',
      );
      if ('onRequest' in timing) session.note(`${id} runs only on request: synod schedule trigger ${id}`);
      if (before?.paused === true) session.note(`${id} is still paused: synod schedule resume ${id}`);
      else if (before !== undefined && paused) session.note(`${id} was there, and goes on: synod schedule pause ${id}`);
    },
  );
}

async function jobOf(session: CliSession, words: readonly string[], flags: DefinitionFlags): Promise<JobSpec> {
  const request = await httpSpec(session, words, flags);
  const { handler } = flags;
  if (handler === undefined) refusePayload(flags);
  if (request !== undefined) return request;
  if (handler === undefined) return execSpec(words, flags, undefined);
  const { script, image, keepEntrypoint, pull, mount, network, podTemplate } = flags;
  const containerFlag = image ?? keepEntrypoint ?? pull ?? mount ?? network ?? podTemplate;
  if ((script ?? flags.with ?? flags.outputs ?? containerFlag) !== undefined) refuseExecFlags(flags, '--handler');
  const payload = (await payloadOf(session.io, flags)) ?? Buffer.alloc(0);
  return { ...jobOptions(flags), handler: { handler, payload, ...handlerSecrets(flags) } };
}

/** Returns the schedule, or undefined if it doesn't exist. */
async function findSchedule(session: CliSession, id: string): Promise<Schedule | undefined> {
  try {
    return await session.client.schedules.get(id);
  } catch (error) {
    if (error instanceof SynodClientError && error.code === 'notFound') return undefined;
    throw error;
  }
}
