import type { DayOffPolicy } from '@synod/client';
import { option, UsageError, type UsageCommand } from '@synod/config';
import { Option } from 'commander';
import { checked, withExamples } from '../../flags/flags.js';
import { timeTextFlag, zonedTimeFlag } from '../../flags/time-flags.js';
import { timeInZone } from '../../output/schedule-text.js';
import {
  addTimingFlags,
  addWorkdaysFlags,
  noTiming,
  timingOf,
  zoneOf,
  type TimingFlags,
} from '../../schedule-options/schedule-options.js';
import type { CliSession } from '../../session/session.js';

const previewCount = option.integer({ summary: '', min: 1, max: 1_000, unit: 'count' });

interface PreviewFlags extends TimingFlags {
  readonly count?: number;
  readonly after?: string;
  readonly workdays?: string;
  readonly onDayOff?: DayOffPolicy;
}

export function addPreview(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('preview')
    .summary('show the next firing times of a schedule, cron expression or interval')
    .argument('[id]', 'id of the schedule; omit it to preview --cron or --every');
  command.addOption(
    new Option('-n, --count <n>', 'number of times to show (default 10)').argParser(checked('--count', previewCount)),
  );
  command.addOption(
    new Option('--after <time>', "show times after this one, in the schedule's time zone (default now)").argParser(
      timeTextFlag('--after'),
    ),
  );
  addTimingFlags(command);
  addWorkdaysFlags(command);
  withExamples(command, [
    [
      'synod schedule preview --cron "30 2 * * *" --time-zone Europe/Berlin --after 2027-03-26',
      'preview across a daylight saving change',
    ],
  ]);
  command.action(async (id: string | undefined, flags: PreviewFlags) => {
    const timing = timingOf(flags);
    const of = id ?? timing;
    if (of === undefined) throw noTiming();
    if (id !== undefined && timing !== undefined) {
      throw new UsageError({ code: 'invalidCombination', option: '--cron' }, 'give an id, or say when; not both');
    }
    const { count = 10, after, workdays, onDayOff } = flags;
    const zone = zoneOf(timing ?? (await session.client.schedules.get(id ?? '')).spec.timing);
    const times = await session.client.schedules.preview(of, {
      count,
      ...(workdays === undefined ? {} : { workdays }),
      ...(onDayOff === undefined ? {} : { onDayOff }),
      ...(after === undefined ? {} : { afterMs: zonedTimeFlag('--after', zone)(after) }),
    });
    const rows = times.map((nominalMs) => ({ nominalMs, time: new Date(nominalMs).toISOString() }));
    const columns = [
      { title: `time (${zone})`, value: (row: (typeof rows)[number]) => timeInZone(row.nominalMs, zone) },
      { title: 'UTC', value: (row: (typeof rows)[number]) => row.time },
    ];
    await session.showList(rows, columns, 'it is never due again');
  });
}
