import { SynodClientError } from '@synod/client';
import type { Job, Queue, QueueSettings } from '@synod/client';
import { formatDuration, option, type UsageCommand } from '@synod/config';
import { formatRate } from '@synod/job-file';
import { checked, withExamples } from '../../flags/flags.js';
import { duration, localTime, shortLocalTime } from '../../output/times.js';
import { taskText } from '../../output/job-text.js';
import { purposeColumns } from '../../output/parameter-text.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { keyOption, type KeyFlags } from './key-flag.js';
import { defineKeysCommand } from './key-list.js';
import { resetKey } from './key-settings.js';
import { addQueuePause, addQueueResume } from './queue-pause.js';
import { addQueueSet } from './queue-set.js';
import { fieldsText, limitParts, runningText, stateOf, stateWithReason, tokenLines, type Field } from './queue-text.js';

const limit = option.integer({ summary: '', min: 1, max: 1_000_000, unit: 'jobs' });

export function addQueueCommand(root: UsageCommand, session: CliSession): void {
  const queue = root
    .command('queue')
    .summary('inspect, configure, pause and resume queues, and retry their failed jobs');
  addList(queue, session);
  addShow(queue, session);
  addKeys(queue, session);
  addQueueSet(queue, session);
  addQueuePause(queue, session);
  addQueueResume(queue, session);
  addReset(queue, session);
  addDeadLetters(queue, session);
}

function addList(queue: UsageCommand, session: CliSession): void {
  const command = queue.command('list').summary('list the queues that have jobs or limits');
  withExamples(command, [
    ['synod queue list', 'show the job counts of each queue'],
    ['synod queue list --watch', 'refresh every 2 s until Ctrl-C'],
  ]);
  addWatchFlag(command).action(async (flags: WatchFlags) => {
    const columns = [
      { title: 'queue', value: (it: Queue) => it.queue, shrinks: true },
      { title: 'state', value: stateOf },
      { title: 'waiting', value: (it: Queue) => String(it.waiting), align: 'right' as const, dispensable: 2 },
      { title: 'ready', value: (it: Queue) => String(it.ready), align: 'right' as const },
      { title: 'running', value: (it: Queue) => runningText(it), align: 'right' as const },
      { title: 'dead letters', value: (it: Queue) => String(it.deadLetters), align: 'right' as const, dispensable: 3 },
      { title: 'limits', value: (it: Queue) => limitsText(it.settings, it.limits), shrinks: true, dispensable: 1 },
    ];
    const printQueues = async () =>
      session.showList(await session.client.queues.list(), columns, 'no queue has jobs or limits');
    await watching(session, flags, printQueues);
  });
}

function limitsText(settings: QueueSettings, namedLimits: readonly string[] = []): string {
  const { placement, lostAfterMs = 0 } = settings;
  const { weight, fair, maxUnfinished = 0, maxPriority, keepSucceededMs, keepFailedMs } = settings;
  const { keepSucceededJobs, keepFailedJobs, defaultRate } = settings;
  const parts = [
    ...namedLimits.map((name) => `in limit ${name}`),
    ...(weight === undefined ? [] : [`weight ${weight}`]),
    ...(fair ? ['keys take turns'] : []),
    ...limitParts(settings),
    ...(defaultRate === undefined ? [] : [`${formatRate(defaultRate)} by default`]),
    ...(maxUnfinished === 0 ? [] : [`at most ${maxUnfinished} unfinished`]),
    ...(maxPriority === undefined ? [] : [`priority at most ${maxPriority}`]),
    ...(placement === undefined ? [] : [placement]),
    ...(lostAfterMs === 0 ? [] : [`lost after ${formatDuration(lostAfterMs)}`]),
    ...(keepSucceededMs === undefined ? [] : [`succeeded kept ${formatDuration(keepSucceededMs)}`]),
    ...(keepFailedMs === undefined ? [] : [`failed kept ${formatDuration(keepFailedMs)}`]),
    ...(keepSucceededJobs === undefined ? [] : [`last ${keepSucceededJobs} succeeded kept`]),
    ...(keepFailedJobs === undefined ? [] : [`last ${keepFailedJobs} failed kept`]),
  ];
  return parts.join('; ') || '-';
}

function addShow(queue: UsageCommand, session: CliSession): void {
  const command = queue.command('show').summary('show a queue').argument('<queue>', 'name of the queue');
  withExamples(command, [['synod queue show mail --output json', 'print the queue as an object, with its revision']]);
  addWatchFlag(command).action(async (name: string, flags: WatchFlags) =>
    watching(session, flags, async () => {
      const found = await session.client.queues.get(name);
      await session.show(found, queueText);
    }),
  );
}

function queueText(queue: Queue): string {
  const lines: Field[] = [
    ['queue', queue.queue],
    ['state', stateWithReason(queue)],
    ['running', runningText(queue)],
    [
      'ready',
      `${queue.ready}${queue.waitingForKey === 0 ? '' : `, of these ${queue.waitingForKey} wait for their key`}`,
    ],
    ['oldest ready', duration(0, queue.oldestReadyMs)],
    ['waiting', String(queue.waiting)],
    ['dead letters', String(queue.deadLetters)],
    ['limits', limitsText(queue.settings)],
  ];
  if (queue.limits.length > 0) lines.push(['named limits', `${queue.limits.join(', ')}; see synod limit list`]);
  const { fair, maxRunningPerKey, ratePerKey } = queue.settings;
  if (fair || maxRunningPerKey || ratePerKey) lines.push(['keys', `see synod queue keys ${queue.queue}`]);
  const { keptSucceeded = 0, keptFailed = 0 } = queue;
  if (keptSucceeded + keptFailed > 0) lines.push(['kept', `${keptSucceeded} succeeded, ${keptFailed} failed`]);
  if (queue.jobsToReindex !== undefined) lines.push(['to reindex', `${queue.jobsToReindex}; no job starts until then`]);
  if (queue.unfinished !== undefined) lines.push(['unfinished', `${queue.unfinished}/${queue.settings.maxUnfinished}`]);
  if (queue.share !== undefined) lines.push(['share', shareText(queue)]);
  lines.push(...tokenLines(queue));
  if (queue.set !== undefined) lines.push(['set', queue.set]);
  return fieldsText(lines);
}

function shareText({ share = 0, fairShare = 0, settings: { weight = 1 } }: Queue): string {
  const percent = (fraction: number) => `${Number((fraction * 100).toFixed(1))}%`;
  return `${percent(share)} of the cluster; its fair share at weight ${weight} is ${percent(fairShare)}`;
}

function addKeys(queue: UsageCommand, session: CliSession): void {
  const command = queue
    .command('keys')
    .summary("list a queue's busiest limit keys, and those with their own limits or a pause")
    .argument('<queue>', 'name of the queue');
  defineKeysCommand(command, session, 'queue');
  withExamples(command, [
    ['synod queue keys import', 'see which customers have a backlog, and why'],
    ['synod queue keys import --key acme --output json', 'print one key as an object, with its revision'],
  ]);
}

function addReset(queue: UsageCommand, session: CliSession): void {
  const command = queue
    .command('reset')
    .summary('remove all limits and defaults of a queue or of one limit key, and resume it')
    .argument('<queue>', 'name of the queue')
    .addOption(keyOption('reset only this limit key'));
  withExamples(command, [
    ['synod queue reset mail', "the queue's jobs are kept"],
    ['synod queue reset import --key acme', "the queue's limits for each key apply to this customer again"],
  ]);
  command.action(async (name: string, { key: limitKey }: KeyFlags) => {
    if (limitKey !== undefined) return resetKey(session, { kind: 'queue', name }, limitKey);
    await session.client.queues.reset(name);
    await session.show({ queue: name, revision: 0 }, () => `queue ${name} is reset to the defaults\n`);
  });
}

const REDRIVEN_AT_ONCE = 1_000;

/** Adds to the error of a redrive how many jobs its earlier calls retried, as when the queue reaches its cap midway. */
function withProgress(error: unknown, redriven: number): unknown {
  if (redriven === 0 || !(error instanceof SynodClientError)) return error;
  const progress = `only ${counted(redriven, 'job runs', 'jobs run')} again`;
  return new SynodClientError(error.facts, `${progress}. ${error.message}`, { cause: error.cause });
}

function addDeadLetters(queue: UsageCommand, session: CliSession): void {
  const list = queue
    .command('dead-letters')
    .summary('list failed and expired jobs of a queue, newest first')
    .argument('<queue>', 'name of the queue')
    .option('--limit <count>', 'maximum number of jobs to list (default 100)', checked('--limit', limit));
  withExamples(list, [
    ['synod queue dead-letters mail', 'then inspect a job with synod job show ID, or retry it with synod job retry ID'],
  ]);
  list.action(async (name: string, { limit: most = 100 }: { readonly limit?: number }) => {
    const jobs: Job[] = [];
    for await (const job of session.client.list({ states: ['failed', 'expired'], queue: name })) {
      if (job.expectedError) continue;
      if (jobs.push(job) >= most) break;
    }
    const columns = [
      { title: 'job', value: (job: Job) => job.jobId },
      { title: 'state', value: (job: Job) => job.state },
      { title: 'task', value: (job: Job) => taskText(job.spec), shrinks: true, dispensable: 0 },
      ...purposeColumns(jobs),
      {
        title: 'finished',
        value: (job: Job) => localTime(job.finishedAtMs),
        narrow: (job: Job) => shortLocalTime(job.finishedAtMs),
      },
      { title: 'why', value: (job: Job) => job.parts?.failure || job.attempts.at(-1)?.message || '-', shrinks: true },
    ];
    await session.showList(jobs, columns, `queue ${name} has no dead letters`);
  });
  const redrive = queue
    .command('redrive')
    .summary("retry a queue's failed and expired jobs, oldest first")
    .argument('<queue>', 'name of the queue')
    .option('--limit <count>', 'maximum number of jobs to retry (default: all)', checked('--limit', limit));
  withExamples(redrive, [['synod queue redrive mail --limit 1', 'retry a single job first']]);
  redrive.action(async (name: string, { limit: most = Infinity }: { readonly limit?: number }) => {
    let redriven = 0;
    let filesExpired: number | undefined;
    let duplicates: number | undefined;
    let needOwnRetry: number | undefined;
    let progressLost: number | undefined;
    let valuesExpired: number | undefined;
    let moreInHistory = false;
    for (let more = true; more && redriven < most;) {
      const answer = await session.client.queues
        .redrive(name, { limit: Math.min(most - redriven, REDRIVEN_AT_ONCE) })
        .catch((error: unknown) => {
          throw withProgress(error, redriven);
        });
      redriven += answer.redriven;
      filesExpired = answer.filesExpired;
      duplicates = answer.duplicates;
      ({ needOwnRetry, progressLost, valuesExpired } = answer);
      moreInHistory = answer.moreInHistory === true;
      more = answer.more && answer.redriven > 0;
    }
    if (duplicates !== undefined) {
      session.note(
        `${counted(duplicates, 'job was', 'jobs were')} left out: another job has or reserves the same unique key`,
      );
    }
    const withJournals = (needOwnRetry ?? 0) - (progressLost ?? 0) - (valuesExpired ?? 0);
    for (const [count, reason] of [
      [withJournals, 'of durable steps or called jobs'],
      [progressLost, 'there was no room to remember how far a nested workflow got'],
      [valuesExpired, 'a stored result or output has expired'],
    ] as const) {
      if (!count) continue;
      session.note(
        `${counted(count, 'job was', 'jobs were')} left out because ${reason}; ` +
          `list them with synod queue dead-letters ${name}, and retry each with synod job retry ID`,
      );
    }
    const leftOut =
      filesExpired === undefined
        ? ''
        : `${counted(filesExpired, 'job was', 'jobs were')} left out: the files have expired, so submit again\n`;
    const older = moreInHistory
      ? `older dead letters have moved to the history, where redrive doesn't reach them; retry them with: synod bulk retry --queue ${name}\n`
      : '';
    await session.show(
      {
        queue: name,
        redriven,
        ...(filesExpired !== undefined && { filesExpired }),
        ...(duplicates !== undefined && { duplicates }),
        ...(needOwnRetry !== undefined && { needOwnRetry }),
        ...(progressLost !== undefined && { progressLost }),
        ...(valuesExpired !== undefined && { valuesExpired }),
        ...(moreInHistory && { moreInHistory }),
      },
      () => `${counted(redriven, `job of queue ${name} runs`, `jobs of queue ${name} run`)} again\n${leftOut}${older}`,
    );
  });
}
