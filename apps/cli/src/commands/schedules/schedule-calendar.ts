import type { CalendarRow } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { comingTimeFlag, pastTimeFlag } from '../../flags/time-flags.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';

interface Time {
  readonly timeMs: number;
  readonly scheduleId: string;
  readonly became: string;
  readonly jobId?: string | undefined;
}

const COLUMNS: readonly Column<Time>[] = [
  { title: 'time', value: ({ timeMs }) => localTime(timeMs) },
  { title: 'schedule', value: ({ scheduleId }) => scheduleId, shrinks: true },
  { title: 'became', value: ({ became }) => became },
  { title: 'job', value: ({ jobId = '-' }) => jobId },
];

export function addCalendar(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('calendar')
    .summary('list past and upcoming firings of all schedules, in time order')
    .argument('[id]', 'show only this schedule')
    .option(
      '--from <time>',
      'start of the period: a time, or 12h for twelve hours ago (default 24h)',
      pastTimeFlag('--from'),
    )
    .option(
      '--to <time>',
      'end of the period: a time, or 12h for twelve hours from now (default 24h)',
      comingTimeFlag('--to'),
    );
  withExamples(command, [
    ['synod schedule calendar --from 12h --to 1h', "show last night's results and the next hour's firings"],
  ]);
  command.action(
    async (scheduleId: string | undefined, { from, to }: { readonly from?: number; readonly to?: number }) => {
      const rows: CalendarRow[] = [];
      for await (const row of session.client.schedules.calendar({ scheduleId, fromMs: from, toMs: to })) rows.push(row);
      if (session.structured) return session.print(session.document(rows));
      const times = rows.flatMap(timesOf).sort((left, right) => left.timeMs - right.timeMs);
      await session.showList(times, COLUMNS, 'no schedule fires in that period');
      for (const { scheduleId: id, knownFromMs = 0, moreComing, past } of rows) {
        if (knownFromMs > (from ?? 0) && knownFromMs >= (past[0]?.fromMs ?? 0))
          session.note(`the ledger of ${id} begins at ${localTime(knownFromMs)}`);
        if (moreComing) session.note(`${id} has more times than these`);
      }
    },
  );
}

function timesOf({ scheduleId, past, comingMs }: CalendarRow): readonly Time[] {
  return [
    ...past.map(({ fromMs, jobId, jobState, outcome, reason, count }) => ({
      timeMs: fromMs,
      scheduleId,
      jobId,
      became:
        jobState ??
        `${outcome} (${jobId === undefined ? reason : 'no longer kept'})${count > 1 ? `, ${count} times` : ''}`,
    })),
    ...comingMs.map((timeMs) => ({ timeMs, scheduleId, became: 'to come' })),
  ];
}
