import type { FiringDecision, Job, NotKept, Schedule, ScheduleFilter } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { Option } from 'commander';
import { checked, withExamples } from '../../flags/flags.js';
import { descriptionColumns } from '../../output/description-text.js';
import { taskText } from '../../output/job-text.js';
import { notKeptText } from '../../output/not-kept-text.js';
import { lastText, ledgerColumns, scheduleText, timingText } from '../../output/schedule-text.js';
import { localTime, shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { changesText, latestChanges } from '../security/audit.js';
import { outdatedDaysOf, repairAdvice } from '../cluster/repair-advice.js';
import { addBackfill } from './schedule-backfill.js';
import { addCalendar } from './schedule-calendar.js';
import { addCreate } from './schedule-create.js';
import { addDays } from './schedule-days.js';
import { addDependents } from './schedule-dependents.js';
import { addEdit } from './schedule-edit.js';
import { addScheduleLogs } from './schedule-logs.js';
import { addPreview } from './schedule-preview.js';
import { addTrigger } from './schedule-trigger.js';

const revision = option.integer({ summary: '', min: 0, max: Number.MAX_SAFE_INTEGER, unit: 'count' });

interface RevisionFlags {
  readonly ifRevision?: number;
}

/** Adds `synod schedule` and its subcommands. */
export function addScheduleCommand(root: UsageCommand, session: CliSession): void {
  const schedule = root
    .command('schedule')
    .summary('manage recurring jobs')
    .description(
      'A schedule submits a job repeatedly, by a cron expression in a time zone or at a fixed interval. ' +
        'A schedule with neither runs only when it is triggered. Each ' +
        "scheduled time is handled exactly once, even if the leader changes, and the schedule's ledger records the " +
        'outcome. To define schedules in a file, use synod submit FILE.yaml; to import a crontab, use synod import ' +
        'crontab. See docs/using/schedules.md',
    );
  addCreate(schedule, session);
  addEdit(schedule, session);
  addList(schedule, session);
  addShow(schedule, session);
  addLedger(schedule, session);
  addCalendar(schedule, session);
  addDays(schedule, session);
  addScheduleLogs(schedule, session);
  addPreview(schedule, session);
  addPause(schedule, session);
  addTrigger(schedule, session);
  addBackfill(schedule, session);
  addDependents(schedule, session);
  addDelete(schedule, session);
}

function addList(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('list')
    .summary('list the schedules')
    .option('--prefix <text>', 'only schedules whose id starts with this text')
    .option('--queue <name>', 'only schedules whose job is in this queue')
    .option('--handler <name>', 'only schedules whose job has this handler');
  withExamples(command, [
    ['synod schedule list', 'show when each schedule fires next, and how often it has fired'],
    ['synod schedule list --queue reports', 'show the schedules of one queue'],
  ]);
  addWatchFlag(command).action(async (flags: WatchFlags & ScheduleFilter) =>
    watching(session, flags, () => showSchedules(session, flags)),
  );
}

async function showSchedules(session: CliSession, { prefix, queue, handler }: ScheduleFilter): Promise<void> {
  const schedules: Schedule[] = [];
  for await (const it of session.client.schedules.list({ prefix, queue, handler })) schedules.push(it);
  const columns = [
    { title: 'schedule', value: (it: Schedule) => it.scheduleId, shrinks: true },
    { title: 'when', value: (it: Schedule) => timingText(it.spec.timing, it.spec.timeZone), shrinks: true },
    { title: 'task', value: (it: Schedule) => taskText(it.spec.job), shrinks: true, dispensable: 4 },
    { title: 'next', value: next(localTime), narrow: next(shortLocalTime) },
    {
      title: 'fired',
      value: (it: Schedule) => `${it.counts.fired + it.counts.caughtUp}`,
      align: 'right' as const,
      dispensable: 3,
    },
    { title: 'skipped', value: (it: Schedule) => `${it.counts.skipped}`, align: 'right' as const, dispensable: 1 },
    { title: 'missed', value: (it: Schedule) => `${it.counts.missed}`, align: 'right' as const, dispensable: 2 },
    { title: 'last', value: lastText, dispensable: 5 },
    ...descriptionColumns(schedules, ({ spec }) => spec.description ?? spec.job.description),
  ];
  const isFiltered = (prefix ?? queue ?? handler) !== undefined;
  const ifEmpty = isFiltered ? 'no schedules match' : 'no schedules; make one with synod schedule create';
  await session.showList(schedules, columns, ifEmpty);
}

const next = (show: (timeMs: number | undefined) => string) => (it: Schedule) =>
  it.paused ? 'paused' : show(it.nextNominalMs);

function addShow(schedule: UsageCommand, session: CliSession): void {
  const command = schedule.command('show').summary('show one schedule').argument('<id>', 'id of the schedule');
  withExamples(command, [
    ['synod schedule show backup --output json', 'print the schedule as an object, with its job and revision'],
    [
      'synod schedule show backup --output yaml > backup.yaml',
      'save it to a file that you can edit and pass to synod submit',
    ],
  ]);
  addWatchFlag(command).action(async (id: string, flags: WatchFlags) =>
    watching(session, flags, async () => {
      const found = await session.client.schedules.get(id);
      if (session.structured) return session.print(session.document(found));
      const changes = await latestChanges(session, 'schedule', id);
      const outdated = await outdatedLines(session, found);
      await session.describe(
        { schedule: found, outdated, changes },
        (shown) => scheduleText(shown.schedule, shown.outdated) + changesText(shown.changes),
      );
    }),
  );
}

/** Says which days of a schedule have outdated runs, and how to repair them. */
async function outdatedLines(
  { client }: CliSession,
  { scheduleId, waitsFor = [] }: Schedule,
): Promise<[string, string][]> {
  if (waitsFor.length === 0) return [];
  const runs: Job[] = [];
  const lines: [string, string][] = [];
  const filter = { schedule: scheduleId, outdated: true, view: 'summary', pageSize: 1_000 } as const;
  const onNotKept = (notKept: NotKept) => lines.push(['outdated', notKeptText(notKept)]);
  for await (const run of client.list(filter, { onNotKept })) runs.push(run);
  const days = outdatedDaysOf(runs).sort((left, right) => (left.date < right.date ? -1 : 1));
  const [first] = days;
  if (first === undefined) return lines;
  const others = days.length === 1 ? '' : `; and ${days.length - 1} more, see synod schedule days ${scheduleId}`;
  const repairs = (await repairAdvice(client, days)).map((advice): [string, string] => ['repair', advice]);
  return [['outdated', `the run for ${first.date}: ${first.outdated.message}${others}`], ...lines, ...repairs];
}

function addLedger(schedule: UsageCommand, session: CliSession): void {
  const command = schedule
    .command('ledger')
    .summary("show the outcomes of a schedule's recent firing times")
    .description(
      'Prints one line per scheduled time. Consecutive times with the same outcome share a line. Each time is ' +
        'handled exactly once.',
    )
    .argument('<id>', 'id of the schedule');
  withExamples(command, [
    ['synod schedule ledger backup', 'show which times fired, were skipped or were missed, and why'],
  ]);
  addWatchFlag(command).action(async (id: string, flags: WatchFlags) =>
    watching(session, flags, async () => {
      const { ledger } = await session.client.schedules.get(id);
      await session.showList<FiringDecision>(ledger, ledgerColumns(), 'nothing is decided yet');
    }),
  );
}

function addPause(schedule: UsageCommand, session: CliSession): void {
  const pause = withRevision(schedule.command('pause'))
    .summary('stop a schedule from firing until it is resumed')
    .argument('<id>', 'id of the schedule')
    .option('--reason <text>', 'reason to show with the schedule');
  withExamples(pause, [['synod schedule pause backup --reason "disk is being replaced"', 'running jobs continue']]);
  pause.action(async (id: string, flags: RevisionFlags & { readonly reason?: string }) => {
    const result = await session.client.schedules.pause(id, { ...condition(flags), reason: flags.reason ?? '' });
    await session.show({ scheduleId: id, paused: true, ...result }, () => `${id} is paused\n`);
    noteWarnings(session, result);
  });
  const resume = withRevision(schedule.command('resume'))
    .summary('resume a paused schedule; times that passed while it was paused are not caught up')
    .argument('<id>', 'id of the schedule');
  withExamples(resume, [['synod schedule resume backup', 'the schedule fires again at its next time']]);
  resume.action(async (id: string, flags: RevisionFlags) => {
    await session.client.schedules.resume(id, condition(flags));
    await session.show({ scheduleId: id, paused: false }, () => `${id} goes on\n`);
  });
}

function addDelete(schedule: UsageCommand, session: CliSession): void {
  const command = withRevision(schedule.command('delete'))
    .summary('delete a schedule; its existing jobs continue')
    .argument('<id>', 'id of the schedule');
  withExamples(command, [['synod schedule delete backup', 'the schedule stops firing']]);
  command.action(async (id: string, flags: RevisionFlags) => {
    const result = await session.client.schedules.delete(id, condition(flags));
    await session.show({ scheduleId: id, deleted: true, ...result }, () => `${id} is deleted\n`);
    noteWarnings(session, result);
  });
}

function withRevision(command: UsageCommand): UsageCommand {
  const flag = new Option('--if-revision <n>', 'fail unless the schedule is still at this revision');
  command.addOption(flag.argParser(checked('--if-revision', revision)));
  return command;
}

function condition({ ifRevision }: RevisionFlags): { ifRevision?: number } {
  return ifRevision === undefined ? {} : { ifRevision };
}
