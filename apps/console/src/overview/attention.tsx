import type { ComponentChildren as Children } from 'preact';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job, JobList, NotificationList, Queue, QueueList, Schedule, Stats } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';
import { Card, Failure } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { toneOf } from '../components/tones.js';
import { useSchedules } from '../schedules/use-schedules.js';
import { MINUTE_MS, roughly } from '../text/durations.js';
import { jobTitle } from '../text/job-title.js';
import { outcomeOf } from '../text/jobs.js';
import { counted } from '../text/format.js';
import { StuckJob, useStuckJobs } from '../workflow/stuck-jobs.js';

/** A queue is listed as backlogged once its oldest ready job has waited this long. */
const BACKLOG_MS = 5 * MINUTE_MS;
const MOST_LISTED = 5;
const APPROVALS_PATH = '/v1/jobs?awaitingSignal=true&view=summary&pageSize=20';

type Alert = readonly [word: string, text: Children];

/**
 * The overview card that lists the newest failure, pending approvals, stuck workflows, late or failing schedules,
 * unsent notifications and stuck queues.
 */
export function Attention({ stats, queues }: { stats: Live<Stats>; queues: Live<QueueList> }) {
  const failedId = stats.data?.lastFailedJobId;
  const failure = useLive(stats.data && `failure ${failedId}`, [], { load: (stop) => newestFailure(failedId, stop) });
  const schedules = useSchedules({ busyMs: 15_000 });
  const notified = useLive<NotificationList>(may('listNotifications') ? '/v1/notifications' : undefined, []);
  const stuck = useStuckJobs();
  const approvals = useLive<JobList>(APPROVALS_PATH, ['jobs'], { busyMs: 15_000 });
  const alerts = [
    ...approvalAlerts(approvals.data),
    ...(stuck.data?.jobs ?? []).map((it): Alert => ['stuck', <StuckJob {...it} />]),
    ...(schedules.data ?? []).flatMap(scheduleAlerts),
    ...(notified.data?.notifications ?? []).flatMap(notificationAlerts),
    ...(queues.data?.queues ?? []).flatMap(queueAlerts),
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
    </Card>
  );
}

/**
 * Finds the newest failed job. `jobId` is that job's id according to the cluster's statistics. If there is no such id,
 * or the job has since been retried, the job list is searched instead.
 */
async function newestFailure(jobId: string | undefined, stop: AbortSignal): Promise<Job | undefined> {
  const named = jobId ? await read<Job>(path`/v1/jobs/${jobId}`, stop) : undefined;
  if (toneOf(named?.state) === 'bad') return named;
  const { jobs } = await read<JobList>('/v1/jobs?states=failed&states=expired&view=summary&pageSize=20', stop);
  return jobs.toSorted((left, right) => Number(right.finishedAtMs) - Number(left.finishedAtMs))[0];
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

function scheduleAlerts({ scheduleId, lateSinceMs, lastResult, lastSuccessMs }: Schedule): Alert[] {
  if (lateSinceMs === undefined && toneOf(lastResult?.state) !== 'bad') return [];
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

function queueAlerts({ queue, paused, ready, oldestReadyMs = '0' }: Queue): Alert[] {
  if (ready === 0 || (!paused && Number(oldestReadyMs) < BACKLOG_MS)) return [];
  return [
    [
      paused ? 'paused' : 'backlog',
      <>
        Queue <LinkTo section="queues" id={queue} /> holds {counted(ready, 'job')}, the oldest for{' '}
        {roughly(oldestReadyMs)}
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
