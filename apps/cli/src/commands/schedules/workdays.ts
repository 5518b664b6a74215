import type { WorkdaySet, WorkdaysSpec } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { Column } from '../../output/table.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { waitNoticesOfWorkdays } from '../../validation/wait-notices.js';

const COLUMNS: readonly Column<WorkdaySet>[] = [
  { title: 'name', value: ({ name }) => name },
  { title: 'weekdays', value: ({ spec }) => spec.weekdays.join(',') },
  { title: 'except', value: ({ spec }) => String(spec.except.length), align: 'right' },
  { title: 'also', value: ({ spec }) => String(spec.also.length), align: 'right' },
];

export function addWorkdaysCommand(root: UsageCommand, session: CliSession): void {
  const workdays = root
    .command('workdays')
    .summary('manage the working days and holidays of schedules')
    .description(
      'A schedule with --workdays NAME fires only on the working days of that set. Define sets here, or in a job ' +
        'file, under workdays: see docs/using/schedules.md',
    );

  const set = workdays
    .command('set')
    .summary('create a set of working days, or replace all of its days')
    .argument('<name>', 'name of the set')
    .option('--weekdays <days>', 'working days of the week, such as mon,tue,sat (default: mon to fri)', addItems)
    .option('--except <dates>', 'dates that are not working days, separated by commas; repeatable', addItems)
    .option('--also <dates>', 'extra working dates, separated by commas; repeatable', addItems);
  withExamples(set, [['synod workdays set de --except 2026-12-25,2027-01-01', 'Monday to Friday, with two holidays']]);
  set.action(async (name: string, spec: WorkdaysSpec) => {
    const result = await session.client.workdays.set(name, spec);
    await session.show({ name, ...result }, () => `workdays ${name} is ${result.change}\n`);
    noteWarnings(session, result);
    if (result.change !== 'updated') return;
    for (const notice of await waitNoticesOfWorkdays(session.client, name)) session.note(notice);
  });

  const list = workdays.command('list').summary('list the sets of working days');
  withExamples(list, [['synod workdays list --output json', 'include every date']]);
  list.action(async () => {
    const none = 'no sets of working days; create one with synod workdays set NAME';
    await session.showList(await session.client.workdays.list(), COLUMNS, none);
  });

  const show = workdays.command('show').summary('show the days of a set').argument('<name>', 'name of the set');
  withExamples(show, [['synod workdays show de', 'print its weekdays and dates']]);
  show.action(async (name: string) => {
    const found = await session.client.workdays.get(name);
    await session.show(found, workdaysText);
  });

  const remove = workdays.command('delete').summary('delete a set').argument('<name>', 'name of the set');
  withExamples(remove, [['synod workdays delete de', 'refused while a schedule uses the set']]);
  remove.action(async (name: string) => {
    await session.client.workdays.delete(name);
    await session.show({ name }, () => `workdays ${name} is deleted\n`);
  });
}

function addItems(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',').map((item) => item.trim())];
}

function workdaysText({ name, spec }: WorkdaySet): string {
  const lines = Object.entries({ workdays: [name], ...spec });
  return lines.map(([title, items]) => `${`${title}:`.padEnd(10)} ${items.join(', ') || '-'}\n`).join('');
}
