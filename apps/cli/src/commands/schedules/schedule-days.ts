import type { ScheduleDays } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { timeTextFlag } from '../../flags/time-flags.js';
import { dayColumns, statesText, timeColumns, uncountedColumns } from '../../output/days-text.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { repairAdvice, type OutdatedDay } from '../cluster/repair-advice.js';

interface DaysFlags extends WatchFlags {
  readonly from?: string;
  readonly through?: string;
}

export function addDays(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('days')
    .summary("show which of a schedule's times have succeeded, day by day")
    .description(
      "Prints a line for each day in the schedule's time zone, with a letter for each of its times: s succeeded, " +
        'f failed, m missing, r running, o outdated, u unknown, or - if no run is expected. For a single day, ' +
        'lists its times and their runs. See docs/reference/pipelines.md',
    )
    .argument('<id>', 'id of the schedule')
    .option('--from <day>', 'the first day (default: 30 days before the last)', timeTextFlag('--from'))
    .option('--through <day>', 'the last day (default: today)', timeTextFlag('--through'));
  withExamples(command, [
    ['synod schedule days orders', 'show the last month'],
    ['synod schedule days orders --from 2026-11-01 --through 2026-11-01', 'list the times and runs of one day'],
  ]);
  addWatchFlag(command).action(async (scheduleId: string, flags: DaysFlags) =>
    watching(session, flags, async () => {
      const found = await session.client.schedules.days(scheduleId, { from: flags.from, through: flags.through });
      if (session.structured) await session.print(session.document({ scheduleId, ...found }));
      else if (found.days.some(({ times }) => times.length > 0)) await showTimes(session, scheduleId, found);
      else await showDays(session, scheduleId, found);
      if (!session.structured) await showUncountedRuns(session, found);
    }),
  );
}

async function showDays(session: CliSession, scheduleId: string, { days, timeZone }: ScheduleDays): Promise<void> {
  await session.showList(days, dayColumns(days, timeZone, session.paint), `${scheduleId} has no times or runs then`);
  const date = days.find(({ counts }) => ['f', 'm', 'o'].some((letter) => letter in counts))?.date;
  if (date === undefined) return;
  session.note(`to list a day's times and runs: synod schedule days ${scheduleId} --from ${date} --through ${date}`);
}

async function showTimes(session: CliSession, scheduleId: string, { days, timeZone }: ScheduleDays): Promise<void> {
  const outdatedDays: OutdatedDay[] = [];
  for (const { date, states, counts, times } of days) {
    await session.showList(times, timeColumns(times, timeZone, session.paint), '');
    if (states === '') session.note(`only the first times that need attention are listed; ${statesText(counts)}`);
    for (const { outdated } of times) if (outdated) outdatedDays.push({ scheduleId, date, outdated });
  }
  for (const advice of await repairAdvice(session.client, outdatedDays)) session.note(`to repair: ${advice}`);
}

async function showUncountedRuns(session: CliSession, { days, timeZone }: ScheduleDays): Promise<void> {
  const runs = days.flatMap(({ uncountedRuns }) => uncountedRuns);
  if (runs.length > 0) await session.showList(runs, uncountedColumns(timeZone, session.paint), '');
}
