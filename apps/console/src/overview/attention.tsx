import type { ComponentChildren as Children } from 'preact';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';
import type { Job, JobList, NotificationList, Queue, QueueList, Schedule, Stats } from '../api/types.js';
import { dayLink } from '../calendar/use-days.js';
import { pauseText } from '../limits/pause.js';
import { useLive, type Live } from '../live/use-live.js';
import { Card, Failure } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { toneOf } from '../components/tones.js';
import { useSchedules } from '../schedules/use-schedules.js';
import { jobTitle } from '../text/job-title.js';
import { outcomeOf } from '../text/jobs.js';
import { counted } from '../text/format.js';
import { StuckJob, useStuckJobs } from '../workflow/stuck-jobs.js';
import { newestFailure } from './newest-failure.js';
import { usePausedKeys, type PausedKey } from './paused-keys.js';
import { backlogOf } from './queue-backlog.js';
import { readUndoneWork, type UndoneWork } from './undone-work.js';

const MOST_LISTED = 5;
const APPROVALS_PATH = '/v1/jobs?awaitingSignal=true&view=summary&pageSize=20';
const OUTDATED_PATH = '/v1/jobs?outdated=true&view=summary&pageSize=100';

type Alert = readonly [word: string, text: Children];

/**
 * The overview card that lists the newest failure, pending approvals, stuck workflows, late or failing schedules,
 * outdated runs, unsent notifications, paused keys, stuck queues, and jobs with an unfinished clean-up or unread messages.
 */
export function Attention({ stats, queues }: { stats: Live<Stats>; queues: Live<QueueList> }) {
  const failedId = stats.data?.lastFailedJobId;
  const failure = useLive(stats.data && `failure ${failedId}`, ['schedules'], {
    busyMs: 15_000,
    load: (stop) => newestFailure(failedId, stop),
  });
  const schedules = useSchedules({ busyMs: 15_000 });
  const notified = useLive<NotificationList>(may('listNotifications') ? '/v1/notifications' : undefined, []);
  const stuck = useStuckJobs();
  const approvals = useLive<JobList>(APPROVALS_PATH, ['jobs'], { busyMs: 15_000 });
  const outdated = useLive<JobList>(OUTDATED_PATH, ['schedules'], { busyMs: 15_000 });
  const undone = useLive('undone work', ['jobs', 'queues', 'workers'], { busyMs: 15_000, load: readUndoneWork });
  const paused = usePausedKeys(queues.data?.queues ?? []);
  const pausedKeys = paused.data?.keys ?? [];
  const alerts = [
    ...approvalAlerts(approvals.data),
    ...(stuck.data?.jobs ?? []).map((it): Alert => ['stuck', <StuckJob {...it} />]),
    ...(schedules.data ?? []).flatMap(scheduleAlerts),
    ...outdatedAlerts(outdated.data),
    ...(notified.data?.notifications ?? []).flatMap(notificationAlerts),
    ...pausedKeys.map(pausedKeyAlert),
    ...(queues.data?.queues ?? []).flatMap((queue) => queueAlerts(queue, pausedKeys)),
    ...undoneAlerts(undone.data),
  ];
  const list = (some: readonly Alert[]) => (
    <ul class="list">
      {some.map(([word, text]) => (
        <li class="attention-item">
          <Badge word={word} />
          <span>{text}</span>
        </li>
      ))}
    </ul>
  );
  return (
    <Card title="Needs attention">
      {failure.data && <NewestFailure job={failure.data} />}
      <Failure text={schedules.error ?? queues.error} />
      {alerts.length > 0 && list(alerts.slice(0, MOST_LISTED))}
      {alerts.length > MOST_LISTED && (
        <details>
          <summary>{alerts.length - MOST_LISTED} more</summary>
          {list(alerts.slice(MOST_LISTED))}
        </details>
      )}
      {alerts.length === 0 && schedules.data && queues.data && (
        <p class="empty">No schedule is late, and no queue is stuck.</p>
      )}
      {stuck.data?.incomplete && <small>Not all running workflows were checked, so more may be stuck.</small>}
      {stuck.error && !queues.error && <small>{stuck.error}</small>}
      {paused.data?.incomplete && <small>Not all limit keys were checked, so more may be paused.</small>}
      {paused.error && !queues.error && <small>Paused keys were not checked: {paused.error}</small>}
      {undone.error && !queues.error && <small>Clean-ups and unread messages were not checked: {undone.error}</small>}
    </Card>
  );
}

function NewestFailure({ job }: { job: Job }) {
  return (
    <a class="note bad failure" href={withBase(path`/jobs/${job.jobId}`)}>
      <strong>
        Newest failure, <Ago timeMs={job.finishedAtMs ?? 0} />
      </strong>
      <span>{jobTitle(job)}</span>
      <code>{outcomeOf(job)}</code>
      <u>See its last lines</u>
    </a>
  );
}

function approvalAlerts(waiting: JobList | undefined): Alert[] {
  if (waiting === undefined || waiting.jobs.length === 0) return [];
  const noun = waiting.jobs.some(({ journal }) => journal) ? 'job' : 'step';
  const howMany = (waiting.nextPageToken ? 'At least ' : '') + counted(waiting.jobs.length, noun);
  return [['approval', <a href={withBase('/approvals')}>{howMany} to approve or reject</a>]];
}

function undoneAlerts(undone: UndoneWork | undefined): Alert[] {
  if (undone === undefined) return [];
  const alerts = undone.jobs.map(({ job, kind, text }): Alert => [
    kind,
    <>
      Job <a href={withBase(path`/jobs/${job.jobId}`)}>{jobTitle(job)}</a> {text}
      {job.finishedAtMs && (
        <>
          , <Ago timeMs={job.finishedAtMs} />
        </>
      )}
    </>,
  ]);
  if (undone.hasMore)
    alerts.push(['more', <a href={withBase('/jobs?needsAttention=true')}>All jobs that need attention</a>]);
  return alerts;
}

function scheduleAlerts({ scheduleId, lateSinceMs, lastResult, lastSuccessMs }: Schedule): Alert[] {
  const hasFailed = toneOf(lastResult?.state) === 'bad' && !lastResult?.expectedError;
  if (lateSinceMs === undefined && !hasFailed) return [];
  const success = lastSuccessMs ? (
    <>
      last succeeded <Ago timeMs={lastSuccessMs} />
    </>
  ) : (
    'has not succeeded yet'
  );
  return [
    [
      lateSinceMs ? 'late' : 'failed',
      <>
        Schedule <LinkTo section="schedules" id={scheduleId} /> {success}
      </>,
    ],
  ];
}

/** One alert for each schedule with outdated runs. It leads to the earliest of their days, where a repair starts. */
function outdatedAlerts(outdated: JobList | undefined): Alert[] {
  if (outdated === undefined) return [];
  const { jobs, nextPageToken } = outdated;
  const alerts = [...new Set(jobs.map(({ scheduleId }) => scheduleId))].map((scheduleId): Alert => {
    const dates = jobs.filter((job) => job.scheduleId === scheduleId).map(({ date }) => date ?? '');
    return [
      'outdated',
      <>
        Schedule <a href={dayLink(scheduleId, dates.toSorted()[0] ?? '')}>{scheduleId}</a> has{' '}
        {nextPageToken && 'at least '}
        {counted(dates.length, 'run')} to repair
      </>,
    ];
  });
  if (nextPageToken) alerts.push(['outdated', <a href={withBase('/jobs?outdated=true')}>Further outdated runs</a>]);
  return alerts;
}

function pausedKeyAlert({ scope: { kind, name }, key }: PausedKey): Alert {
  const link = withBase(withQuery(path`/${kind}s/${name}`, { findKey: key.limitKey }));
  return [
    'paused',
    <>
      Key <a href={link}>{key.limitKey}</a> holds {counted(key.ready, 'job')} in the {kind} {name}. {pauseText(key)}
    </>,
  ];
}

function queueAlerts(queue: Queue, pausedKeys: readonly PausedKey[]): Alert[] {
  const backlog = backlogOf(queue, pausedKeys);
  if (backlog === undefined) return [];
  return [
    [
      backlog.kind,
      <>
        Queue <LinkTo section="queues" id={queue.queue} /> {backlog.text}
      </>,
    ],
  ];
}

function notificationAlerts({ name, unsent }: NotificationList['notifications'][number]): Alert[] {
  const failed = unsent.filter(({ failedTries }) => failedTries > 0).length;
  return failed === 0
    ? []
    : [
        [
          'unsent',
          <>
            Notification <a href={withBase('/cluster')}>{name}</a> could not send {counted(failed, 'message')}
          </>,
        ],
      ];
}
