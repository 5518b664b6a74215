import { isFinal } from '@synod/client';
import type { DependentRun, Dependents } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { timeTextFlag } from '../../flags/time-flags.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

interface DependentsFlags {
  readonly from?: string;
  readonly through?: string;
}

export function addDependents(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('dependents')
    .summary('list the schedules that wait for a schedule, or the runs that used its days')
    .description(
      'Lists the schedules that have a step which waits for this schedule. With --from, lists their runs that have ' +
        'used the given days instead. To run a day again together with those runs, use backfill --downstream.',
    )
    .argument('<id>', 'id of the schedule')
    .option('--from <day>', 'the first day, such as 2026-11-01', timeTextFlag('--from'))
    .option('--through <day>', 'the last day (default: the first day)', timeTextFlag('--through'));
  withExamples(command, [['synod schedule dependents orders --from 2026-11-01', 'list the runs that used that day']]);
  command.action(async (scheduleId: string, { from, through }: DependentsFlags) => {
    if (from === undefined && through !== undefined) {
      throw new UsageError({ code: 'invalidCombination', option: '--through' }, '--through needs --from');
    }
    const dependents = await session.client.schedules.dependents(scheduleId, { from, through });
    const lines = linesOf(dependents, from !== undefined);
    if (session.structured) await session.print(session.document({ scheduleId, ...dependents }));
    else await session.describe(lines, (shown) => shown.map((line) => `${line}\n`).join(''));
    const { hiddenSchedules } = dependents;
    if (hiddenSchedules !== undefined) {
      const hidden = counted(hiddenSchedules, 'schedule', 'schedules');
      session.note(`not listed: ${hidden} that your token can't read, waiting for ${scheduleId}`);
    }
    if (dependents.incomplete) session.note('there are too many runs to list them all: ask for fewer or later days');
    else if (lines.length === 0 && hiddenSchedules === undefined && !session.structured) {
      session.note(from ? 'no run that is still kept has used those days' : `no schedule waits for ${scheduleId}`);
    }
  });
}

function linesOf({ scheduleIds, runs }: Dependents, wantsRuns: boolean): readonly string[] {
  return wantsRuns ? runs.map(dependentRunText) : scheduleIds;
}

/** Describes a run that has used a day, and says how to repeat it. */
function dependentRunText({ jobId, scheduleId, date, state, step, usedDate }: DependentRun): string {
  const when = isFinal(state) ? 'to repeat it' : 'to repeat it once it has finished';
  return `${scheduleId} for ${date} (${state}) used ${usedDate}; ${when}: synod workflow retry ${jobId} --from ${step}`;
}
