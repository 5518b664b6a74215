import type { JobCounts, JobGrouping, StatsPoint } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples } from '../../flags/flags.js';
import { pastTimeFlag } from '../../flags/time-flags.js';
import { addFilterFlags, filterOf, type FilterFlags } from '../../job-options/job-filter-flags.js';
import { addSearchTimeoutFlag, type SearchTimeoutFlag } from '../../job-options/search-timeout-flag.js';
import { notKeptText } from '../../output/not-kept-text.js';
import { renderTable, type Column } from '../../output/table.js';
import { duration, shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';

const HOUR_MS = 3_600_000;
const grouping = option.choice({ summary: '', choices: ['state', 'queue', 'schedule', 'worker'] });
const step = option.durationMs({ summary: '', minMs: 60_000, maxMs: 24 * HOUR_MS });

interface StatsFlags extends WatchFlags {
  readonly since?: number;
  readonly step?: number;
  readonly queue?: string;
  readonly childJobs?: boolean;
}

const numberColumn = (
  title: string,
  value: (point: StatsPoint) => string | number,
  dispensable?: number,
): Column<StatsPoint> => ({
  title,
  align: 'right',
  value: (point) => String(value(point)),
  ...(dispensable === undefined ? {} : { dispensable }),
});

const STATS_COLUMNS: readonly Column<StatsPoint>[] = [
  { title: 'from', value: ({ startMs }) => (startMs === 0 ? 'all' : shortLocalTime(startMs)) },
  numberColumn('succeeded', ({ succeeded }) => succeeded),
  numberColumn('failed', ({ failed }) => failed),
  numberColumn('cancelled', ({ cancelled }) => cancelled, 2),
  numberColumn('expired', ({ expired }) => expired, 3),
  numberColumn('wait p50', ({ wait }) => duration(0, wait?.p50Ms), 0),
  numberColumn('wait p95', ({ wait }) => duration(0, wait?.p95Ms)),
  numberColumn('took p50', (point) => duration(0, point.duration?.p50Ms), 1),
  numberColumn('took p95', (point) => duration(0, point.duration?.p95Ms)),
];

/** Adds `synod count` and `synod stats`. */
export function addStatsCommands(root: UsageCommand, session: CliSession): void {
  const table = <Row>(columns: readonly Column<Row>[], rows: readonly Row[]): string =>
    renderTable(columns, rows, session.io.stdout, session.paint);

  const count = addSearchTimeoutFlag(addFilterFlags(root.command('count')))
    .summary('count jobs, including finished ones')
    .option(
      '--group-by <field>',
      'group the counts by state, queue, schedule or worker',
      checked('--group-by', grouping),
    );
  withExamples(count, [
    [
      'synod count --state failed --since 24h --child-jobs --group-by worker',
      'see whether failures come from one host',
    ],
  ]);
  count.action(
    async ({ groupBy, timeout, ...flags }: FilterFlags & SearchTimeoutFlag & { readonly groupBy?: JobGrouping }) => {
      const counts = await session.client.bulk.count(filterOf(flags), { groupBy, deadlineMs: timeout });
      const columns: readonly Column<JobCounts['groups'][number]>[] = [
        { title: groupBy ?? '', value: ({ key }) => key || '-' },
        { title: 'jobs', value: (group) => String(group.count), align: 'right' },
      ];
      await session.show(counts, ({ total, groups }) => (groups.length === 0 ? `${total}\n` : table(columns, groups)));
      if (counts.partial)
        session.note('the time ran out, and there may be more: narrow it down with --since, or raise --timeout');
      if (counts.notKept !== undefined) session.note(notKeptText(counts.notKept));
    },
  );

  const stats = root
    .command('stats')
    .summary('show outcomes, wait times and run times of finished jobs')
    .option('--since <time>', 'start of the period, within the last 24 hours (default 1h)', pastTimeFlag('--since'))
    .option(
      '--step <duration>',
      'interval per row, in whole minutes (default 5m, or 1h for periods over three hours)',
      checked('--step', step),
    )
    .option('--queue <name>', 'only jobs of this queue')
    .option('--child-jobs', 'count steps and array tasks in place of their workflows and arrays');
  withExamples(stats, [['synod stats --since 24h --queue mail', "show one queue's last day, hour by hour"]]);
  addWatchFlag(stats).action(async (flags: StatsFlags) =>
    watching(session, flags, async () => {
      const isLong = (flags.since ?? Infinity) < Date.now() - 3 * HOUR_MS;
      const stepMs = flags.step ?? (isLong ? HOUR_MS : HOUR_MS / 12);
      const { since: sinceMs, queue, childJobs } = flags;
      const found = await session.client.bulk.stats({ sinceMs, stepMs, queue, childJobs });
      await session.show(found, ({ points, total }) =>
        table(STATS_COLUMNS, total ? [...points, { ...total, startMs: 0 }] : points),
      );
      if (found.partial)
        session.note('older rows are incomplete: the coordinator is still reading its history, or has too many queues');
      if (found.notKept !== undefined) session.note(notKeptText(found.notKept));
    }),
  );
}
