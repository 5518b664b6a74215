import type { Job, JobSort, NotKept } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples } from '../../flags/flags.js';
import { addFilterFlags, filterOf, type FilterFlags } from '../../job-options/job-filter-flags.js';
import { itemsText, jobName, stateOf } from '../../output/child-jobs-text.js';
import { paintState } from '../../output/colours.js';
import { descriptionColumns } from '../../output/description-text.js';
import { originText, outdatedMark, taskWithProgress } from '../../output/job-text.js';
import { notKeptText } from '../../output/not-kept-text.js';
import { purposeColumns } from '../../output/parameter-text.js';
import { duration, localTime, shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { shellWord } from '../../text/shell-word.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { outdatedDaysOf, repairAdvice } from '../cluster/repair-advice.js';

const limit = option.integer({ summary: '', min: 1, max: 100_000, unit: 'jobs' });
const offset = option.integer({ summary: '', min: 0, max: 1_000_000_000, unit: 'jobs' });
const sort = option.choice({ summary: '', choices: ['finished', 'due', 'priority'] });

interface JobsFlags extends WatchFlags, FilterFlags {
  readonly parent?: string;
  readonly outdated?: boolean;
  readonly oldestFirst?: boolean;
  readonly sort?: JobSort;
  readonly reverse?: boolean;
  readonly offset?: number;
  readonly kept?: boolean;
  readonly limit: number;
}

export function addJobsCommand(root: UsageCommand, session: CliSession): void {
  const command = addFilterFlags(root.command('jobs'))
    .summary('list jobs, newest first')
    .description('Lists jobs, newest first, as a table, or as an array with --output json.')
    .option('--outdated', 'only runs of schedules that have used a day which has changed since, and need a repair')
    .option('--parent <id>', 'list the steps, array tasks or called jobs of this job, in order')
    .option('--oldest-first', 'list the jobs in the order of their submission')
    .option(
      '--sort <order>',
      'finished (finished jobs, latest first), due (waiting jobs, soonest first) or priority (ready jobs, highest first)',
      checked('--sort', sort),
    )
    .option('--reverse', 'reverse the order of --sort')
    .option('--offset <number>', 'with --sort, the number of jobs to skip', checked('--offset', offset))
    .option('--kept', "only jobs that have finished under a keep policy or their queue's limit on finished jobs")
    .option('--limit <number>', 'maximum number of jobs to list', checked('--limit', limit), 50);
  withExamples(command, [
    ['synod jobs --state running,assigned', 'list the jobs in progress'],
    ['synod jobs --state running --watch', 'refresh every 2 s until Ctrl-C'],
    [
      'synod jobs --worker w1 --since 2026-12-24T02:00 --until 2026-12-24T03:00',
      "list a worker's jobs that were submitted during one hour",
    ],
    ['synod jobs --schedule sales --date 2026-12-20', 'list the runs for one day, whenever they ran'],
    ['synod jobs --unique-key scan:7 --limit 1', 'show the newest job with a key of your own'],
    ['synod jobs --queue builds --limit-key acme', "list one customer's jobs"],
    ['synod jobs --state failed --since 2h', 'list recent failures'],
    ['synod jobs --queue mail --sort due', 'list the waiting jobs that are due next'],
    ['synod jobs --queue night --limit 10 --output json', "print a queue's ten newest jobs as JSON"],
  ]);
  addWatchFlag(command).action(async (flags: JobsFlags) =>
    watching(session, flags, async () => {
      const { jobs, notKept } = await list(session, flags);
      const noneOutdated = notKept === undefined ? 'no outdated runs' : 'no outdated runs among those that are kept';
      await session.showList(jobs, columns(session, jobs, flags), flags.outdated ? noneOutdated : 'no jobs');
      if (notKept !== undefined) session.note(notKeptText(notKept));
      if (!flags.outdated || session.structured) return;
      for (const advice of await repairAdvice(session.client, outdatedDaysOf(jobs)))
        session.note(`to repair: ${advice}`);
    }),
  );
}

async function list(session: CliSession, flags: JobsFlags): Promise<{ jobs: Job[]; notKept: NotKept | undefined }> {
  const jobs: Job[] = [];
  let notKept: NotKept | undefined;
  const filter = {
    ...filterOf(flags),
    ...(flags.parent === undefined ? {} : { parent: flags.parent.trim() }),
    ...(flags.outdated ? { outdated: true } : {}),
    ...(flags.oldestFirst ? { oldestFirst: true } : {}),
    ...(flags.sort === undefined ? {} : { sort: flags.sort }),
    ...(flags.reverse ? { reverse: true } : {}),
    ...(flags.offset === undefined ? {} : { offset: flags.offset }),
    ...(flags.kept ? { kept: true } : {}),
    pageSize: Math.min(flags.limit, 1_000),
    ...(session.structured ? {} : { view: 'summary' as const }),
  };
  for await (const job of session.client.list(filter, { onNotKept: (it) => (notKept = it) })) {
    jobs.push(job);
    if (jobs.length >= flags.limit) break;
  }
  return { jobs, notKept };
}

function columns(session: CliSession, jobs: readonly Job[], { outdated, needsAttention, sort }: JobsFlags) {
  const { paint } = session;
  const leading = [
    { title: 'job', value: (job: Job) => jobName(job) },
    { title: 'state', value: (job: Job) => paintState(paint, stateOf(job)) + outdatedMark(job, paint) },
    ...(jobs.some((job) => itemsText(job) !== undefined)
      ? [{ title: 'item', value: (job: Job) => itemsText(job) ?? '-', shrinks: true }]
      : []),
  ];
  if (needsAttention) {
    return [
      ...leading,
      { title: 'queue', value: (job: Job) => job.spec.queue ?? '', shrinks: true },
      ...keyColumns(jobs),
      { title: 'task', value: (job: Job) => taskWithProgress(job), shrinks: true },
      { title: 'cause', value: attentionCause },
    ];
  }
  if (outdated) {
    return [
      ...leading,
      { title: 'schedule', value: (job: Job) => job.scheduleId, shrinks: true },
      { title: 'date', value: (job: Job) => job.date ?? '-' },
      { title: 'cause', value: (job: Job) => job.outdated?.message ?? '', shrinks: true },
    ];
  }
  return [
    ...leading,
    { title: 'queue', value: (job: Job) => job.spec.queue ?? '', shrinks: true, dispensable: 4 },
    ...keyColumns(jobs),
    { title: 'task', value: (job: Job) => taskWithProgress(job), shrinks: true },
    ...purposeColumns(jobs),
    { title: 'from', value: (job: Job) => originText(job) || '-', shrinks: true, dispensable: 0 },
    { title: 'worker', value: (job: Job) => job.attempts.at(-1)?.workerId ?? '-', shrinks: true, dispensable: 1 },
    { title: 'exit', value: exitOf, align: 'right' as const, dispensable: 3 },
    { title: 'submitted', value: submitted(localTime), narrow: submitted(shortLocalTime), dispensable: 5 },
    { title: 'took', value: took, align: 'right' as const, dispensable: 2 },
    ...(sort === undefined ? [] : [{ title: sort, value: SORTED_VALUES[sort] }]),
    ...descriptionColumns(jobs, ({ spec }) => spec.description),
  ];
}

const SORTED_VALUES: Readonly<Record<JobSort, (job: Job) => string>> = {
  finished: (job) => localTime(job.finishedAtMs),
  due: (job) => localTime(job.waitsUntilMs),
  priority: (job) => String(job.spec.priority ?? 0),
};

/** Returns the column of limit keys, or no column if it would be empty. A key is quoted as in `queue keys`. */
function keyColumns(jobs: readonly Job[]) {
  if (jobs.every(({ spec }) => !spec.limitKey)) return [];
  const value = ({ spec }: Job) => (spec.limitKey ? shellWord(spec.limitKey) : '-');
  return [{ title: 'key', value, shrinks: true, dispensable: 4 }];
}

function attentionCause({ cleanUp, overtakenBy, attempts }: Job): string {
  if (overtakenBy !== undefined) return `handler overtaken by ${overtakenBy}`;
  if (attempts.at(-1)?.errorType === 'heldByPatch') return 'held back by a patch';
  if (cleanUp === undefined) return 'unread messages';
  return cleanUp.state === 'running' ? 'clean-up held up' : 'clean-up not finished';
}

/** The exit status of a check that answered "not yet" would look like a failure. */
function exitOf({ attempts }: Job): string {
  const last = attempts.at(-1);
  return last?.state === 'snoozed' ? '-' : String(last?.exitCode ?? '-');
}

const took = (job: Job): string => duration(job.submittedAtMs, job.finishedAtMs);
const submitted = (show: (timeMs: number | undefined) => string) => (job: Job) => show(job.submittedAtMs);
