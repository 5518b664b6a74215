import { SynodClientError, type JobSpec, type Schedule, type ScheduleSpec } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../flags/flags.js';
import { execSpec } from '../job-options/exec-options.js';
import { httpSpec } from '../job-options/http-options.js';
import { jobOptions } from '../job-options/job-options.js';
import { addSecretFlags, handlerSecrets } from '../job-options/secret-options.js';
import type { DefinitionFlags } from '../schedule-options/schedule-edits.js';
import { doubtfulBounds, noTiming, rulesOf, timingOf } from '../schedule-options/schedule-options.js';
import type { CliSession } from '../session/session.js';
import { addDefinitionFlags, refuseKey, tell, type RevisionFlags } from './schedule-definition.js';

export function addCreate(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('create')
    .summary('make a schedule, or replace the one of this id')
    .description(
      'Makes a schedule. One that is there becomes what the flags say, as if it were new, and what it had besides is named. It keeps what follows ' +
        'its failures, and stays paused if it was. To change single things: synod schedule edit.',
    )
    .usage('[options] <id> -- <command> [arguments…]  |  <id> --http <url>  |  <id> --handler <name>')
    .option('--paused', 'make it paused');
  addDefinitionFlags(command, 'only if it is at this revision; 0: only if it does not exist');
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    [
      'synod schedule create backup --cron "30 2 * * *" --time-zone Europe/Berlin -- /usr/local/bin/backup',
      'each night',
    ],
    ['synod schedule create poll --every 30s --overlap bufferOne -- ./poll.sh', 'each half minute, one at a time'],
  ]);
  command.action(
    async (id: string, words: string[], flags: DefinitionFlags & RevisionFlags & { readonly paused?: boolean }) => {
      const timing = timingOf(flags);
      if (timing === undefined) throw noTiming();
      refuseKey(flags);
      const job = await jobOf(session, words, flags);
      for (const line of doubtfulBounds(flags)) session.note(line);
      const before = await found(session, id);
      const onFailure = job.onFailure ?? before?.spec.job.onFailure;
      const spec: ScheduleSpec = { timing, job: { ...job, ...(onFailure && { onFailure }) }, ...rulesOf(flags) };
      const { ifRevision, paused = false } = flags;
      const set = await session.client.schedules.set(id, spec, {
        paused,
        ...(ifRevision === undefined ? {} : { ifRevision }),
      });
      await tell(session, id, set, before?.spec, spec, '; to change single things: synod schedule edit');
      if (before?.paused === true) session.note(`${id} is still paused: synod schedule resume ${id}`);
      else if (before !== undefined && paused) session.note(`${id} was there, and goes on: synod schedule pause ${id}`);
    },
  );
}

async function jobOf(session: CliSession, words: readonly string[], flags: DefinitionFlags): Promise<JobSpec> {
  const request = await httpSpec(session, words, flags);
  if (request !== undefined) return request;
  const { handler, payload } = flags;
  if (handler === undefined) return execSpec(words, flags, undefined);
  return { ...jobOptions(flags), handler: { handler, payload: Buffer.from(payload ?? ''), ...handlerSecrets(flags) } };
}

/** Undefined: there is none. */
async function found(session: CliSession, id: string): Promise<Schedule | undefined> {
  try {
    return await session.client.schedules.get(id);
  } catch (error) {
    if (error instanceof SynodClientError && error.code === 'notFound') return undefined;
    throw error;
  }
}
