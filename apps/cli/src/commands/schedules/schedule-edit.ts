import { SynodClientError } from '@synod/client';
import { nearestName, suggestionText, UsageError, type UsageCommand } from '@synod/config';
import { isKnown } from '@synod/job-file';
import { noteSentFiles } from '../../files/sent-file-notices.js';
import { uploadBundles } from '../../files/upload.js';
import { withExamples, words as listed } from '../../flags/flags.js';
import { refuseScheduleErrors, scheduleNotices } from '../../job-options/flag-notices.js';
import { addSecretFlags } from '../../job-options/secret-options.js';
import { withMovedSteps } from '../../schedule-options/moved-steps.js';
import { withoutFlags } from '../../schedule-options/removed-settings.js';
import { edited, editsOf, type DefinitionFlags } from '../../schedule-options/schedule-edits.js';
import { doubtfulBounds } from '../../schedule-options/schedule-options.js';
import { withNewKey } from '../../schedule-options/webhook-options.js';
import type { CliSession } from '../../session/session.js';
import { addDefinitionFlags, refuseKey, reportScheduleChange, type RevisionFlags } from './schedule-definition.js';

export function addEdit(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('edit')
    .summary('change individual settings of a schedule')
    .description(
      'Changes only the given settings. Labels, environment variables and headers are merged with the existing ' +
        'ones. A command after -- replaces the old command, and keeps its environment, files and limits. --with replaces all of its files.',
    )
    .usage('[options] <id> [-- <command> [arguments…]]')
    .option('--unset <flags>', 'remove the settings of these flags, such as timeout,until', listed);
  addDefinitionFlags(command, 'fail unless the schedule is still at this revision');
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    ['synod schedule edit backup --cron "30 4 * * *"', 'change the time and keep the time zone'],
    ['synod schedule edit backup --description "Copies the shop"', 'say what it is for, in any language'],
    ['synod schedule edit backup --retries 3 --unset timeout', 'retry three times, and remove the timeout'],
  ]);
  command.action(
    async (id: string, words: string[], flags: DefinitionFlags & RevisionFlags & { readonly unset?: string[] }) => {
      refuseKey(flags);
      const { ifRevision, unset = [], ...given } = flags;
      if (words.length + unset.length + Object.keys(given).length === 0)
        throw new UsageError({ code: 'missingValue' }, 'say what to change; see synod schedule edit --help');
      const removed = new Set(unset.map((name) => knownFlag(command, name)));
      if (given.retries === 0) removed.add('--retries');
      const edits = await editsOf(session, words, given);
      for (let triesLeft = 5; ; triesLeft -= 1) {
        const before = await session.client.schedules.get(id);
        if (!isKnown(before.spec.job)) throw newerTask(id);
        const left = withoutFlags(before.spec, command, removed);
        const changed = edited(left, edits);
        const spec = { ...changed, job: withMovedSteps(changed.job, before.spec.job) };
        refuseScheduleErrors(spec, given, before.spec);
        await uploadBundles(session.client, [spec.job]);
        try {
          const set = await session.client.schedules.set(id, spec, {
            ifRevision: ifRevision ?? before.revision,
            file: before.file,
          });
          for (const line of doubtfulBounds(spec.timing, given)) session.note(line);
          for (const notice of scheduleNotices(spec)) session.note(notice);
          await noteSentFiles(session, spec.job);
          const isOnRequest = 'onRequest' in spec.timing;
          if (isOnRequest !== 'onRequest' in before.spec.timing && given.overlap === undefined && spec.overlap) {
            const when = isOnRequest ? 'only on request' : 'at its own times';
            session.note(`${id} now runs ${when}, and keeps --overlap ${spec.overlap}`);
          }
          return await reportScheduleChange(session, id, withNewKey(set, given, edits.webhook), left, spec);
        } catch (error) {
          // `aborted` means that someone else changed the schedule meanwhile. Read it again and reapply the edits.
          const isLate = error instanceof SynodClientError && error.code === 'aborted';
          if (!isLate || ifRevision !== undefined || triesLeft === 0) throw error;
        }
      }
    },
  );
}

function knownFlag(command: UsageCommand, name: string): string {
  const flag = `--${name.replace(/^--/, '')}`;
  const known = command.options.flatMap(({ long }) => (long === undefined || long === '--unset' ? [] : [long]));
  if (known.includes(flag)) return flag;
  const advice = suggestionText(nearestName(flag, known)) || '; see synod schedule edit --help-all';
  throw new UsageError({ code: 'invalidValue', option: '--unset' }, `--unset: there is no flag ${flag}${advice}`);
}

function newerTask(id: string): UsageError {
  const message = `this program doesn't know what ${id} runs: edit it with one as new as the cluster`;
  return new UsageError({ code: 'invalidCombination' }, message);
}
