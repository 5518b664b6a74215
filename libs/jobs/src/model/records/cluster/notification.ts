import { keyKind } from '../jobs/idempotency-key.js';
import { firingOrigin, jobState } from '../jobs/job.js';
import {
  added,
  count,
  flag,
  integer,
  labels,
  only,
  optional,
  orUndefined,
  secretMark,
  text,
  texts,
  word,
} from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { sinceIf, sinceWords } from '../../../record-declarations/since.js';

export const ALERTS = ['failed', 'late', 'workerLost', 'cluster', 'signal', 'allowedFailure'] as const;
const alert = sinceWords({ signal: 10, allowedFailure: 13 }, word(...ALERTS));
export type Alert = ValueOf<typeof alert>;

export const notificationSpec = record({
  to: sinceIf(10, (receivers) => receivers.some((to) => /^(teams|discord|mattermost):/.test(to)), texts),
  on: list(alert),
  /** `queue`, `schedule` and `labels` filter the jobs and schedules to watch. An empty filter matches all. */
  queue: text,
  schedule: text,
  labels,
  /**
   * The key that signs webhook requests. It is absent if no receiver is a URL. It is an empty string if all URL
   * receivers are chat services. Any value here, even an empty one, marks the notification as secret. That keeps the
   * receivers' URLs out of unencrypted backups.
   */
  signingKey: optional(secretMark(text)),
});
/** Defines which receivers are notified of which alerts. */
export type NotificationSpec = ValueOf<typeof notificationSpec>;

export const notificationRecord = record({
  order: count,
  name: text,
  spec: notificationSpec,
  /** The number of messages that were dropped because the outbox was full. */
  dropped: count,
});
export type NotificationRecord = ValueOf<typeof notificationRecord>;

/** The fields by which an alert names a job and its customer. Available since feature level 19. */
const jobNames = {
  handler: added(text, 'handler'),
  /** The job's label `name`. */
  name: added(text, 'name'),
  limitKey: added(text, 'limitKey'),
  description: added(text, 'description'),
};

const failedJob = record({
  jobId: text,
  state: jobState,
  queue: text,
  exitCode: orUndefined(integer),
  signal: text,
  message: text,
  workerId: text,
  host: text,
  /** The last bytes that the failed job wrote to stdout, in base64. */
  stdoutTail: text,
  stderrTail: text,
  ...jobNames,
});
/**
 * The details of a failed job, for use in an alert message. They are a copy, because a retry may change the job's own
 * record before the message is sent.
 */
export type FailedJob = ValueOf<typeof failedJob>;
export type JobNames = Pick<FailedJob, keyof typeof jobNames>;

const runFacts = record({
  schedule: optional(record({ scheduleId: text, nominalMs: integer })),
  /** Absent for a job that is not itself a run of the schedule. */
  origin: optional(firingOrigin),
  date: optional(text),
  /** The first parameters, with long values cut. */
  params: list(record({ name: text, value: text })),
  /** The number of parameters that `params` leaves out. */
  moreParams: count,
});
/** What a run is for, shortened for use in an alert message. */
export type RunFacts = ValueOf<typeof runFacts>;

const endedRun = record({
  jobId: text,
  nominalMs: integer,
  origin: firingOrigin,
  date: optional(text),
  /** True for a run for the present. False for a backfill, a copy, or a trigger for another day. */
  isCurrent: flag,
  /** The start of the parameters that differ from the schedule's defaults, such as `region=us`. */
  ownValues: text,
  /** A hash of all those parameters. Empty if there are none. */
  ownValuesHash: text,
  endedAtMs: count,
  /** As in the run's firing. Available since feature level 14. */
  noTime: added(only(true), 'noTime'),
});
/** What an alert needs to tell one finished run of a schedule from the others. */
export type EndedRun = ValueOf<typeof endedRun>;

const failedRuns = record({
  /** The runs that keep the incident open, in the order of their failures. */
  open: list(endedRun),
  /** The runs that were not made up for, but no longer keep the incident open, because later runs have succeeded. */
  passed: list(endedRun),
  /** The number of failed runs for which the two lists had no room. */
  unlisted: count,
});
/** The failed runs of a schedule that no success has made up for. */
export type FailedRuns = ValueOf<typeof failedRuns>;

const subject = record({
  trouble: alert,
  /**
   * The kind of thing that the alert is about. When too many incidents are open, further alerts are collected under the
   * kind `others`.
   */
  kind: word('schedule', 'queue', 'workers', 'member', 'others', 'step', 'backlog', 'component', 'keys', 'clock'),
  /**
   * The id of the schedule, queue or cluster member that the alert is about, a step such as `ID.approve`, or a member's
   * component such as `c2/history`.
   */
  id: text,
});
/**
 * Identifies the problem that an incident tracks: the type of alert, and the affected thing, such as a schedule or a
 * queue.
 */
export type Subject = ValueOf<typeof subject>;

const facts = record({
  /** The job that failed most recently. */
  job: optional(failedJob),
  /**
   * For an alert about a late schedule: the earliest time at which the schedule was due and for which no job has
   * succeeded yet.
   */
  nominalMs: optional(integer),
  /** For an alert about lost workers: the workers that the cluster lost contact with and that have not come back. */
  workers: optional(list(record({ workerId: text, host: text, lostAtMs: count }))),
  /** The number of lost workers that are left out of the `workers` list, because that list has a maximum length. */
  unnamedWorkers: optional(count),
  /**
   * For an alert about a step that waits for a signal. `untilMs` is 0 if the step has no timeout, and `outcome` is
   * empty until the wait ends. Available since feature level 10, and the workflow's `queue` since level 13.
   * `signalName` is set if it is a job's handler that waits, which is possible since level 13.
   */
  wait: added(
    record({
      prompt: text,
      untilMs: count,
      outcome: text,
      queue: added(text),
      signalName: added(text, 'signalName'),
      ...jobNames,
    }),
  ),
  /**
   * For an alert about the backlog: which limits are near, and what to do. For a degraded component: why it has failed.
   * For cluster time: how far it is from the members' clocks. Available since feature level 12.
   */
  warnings: added(texts),
  /** For an alert about a queue's idempotency keys: the kind of the key that was dropped last. Since feature level 13. */
  keyKind: added(keyKind, 'keyKind'),
  /**
   * The run of `job` or of the waiting step. Once a schedule has recovered, the run whose success ended the problem.
   * Available since feature level 13, like `failedRuns`.
   */
  run: added(runFacts, 'run'),
  failedRuns: added(failedRuns, 'failedRuns'),
});
export type Facts = ValueOf<typeof facts>;

const ending = word('recovered', 'quiet', 'changed');
/**
 * Why an incident ended: the problem went away (`recovered`), nothing happened for a day (`quiet`), or the thing that
 * it was about was changed or removed (`changed`).
 */
export type Ending = ValueOf<typeof ending>;

export const incidentRecord = record({
  /** The incident's sequence number, which is unique. The key that identifies the incident is derived from it. */
  order: count,
  notification: text,
  subject,
  facts,
  sinceMs: count,
  lastAtMs: count,
  count,
  /**
   * When the last message about this incident was created. The next field, `toldCount`, is the number of times that the
   * problem had occurred by then.
   */
  toldAtMs: count,
  toldCount: count,
  /** How long the incident stays open after the problem last occurred, even if the problem has gone away since. */
  calmMs: count,
  /** When and why the incident will end, unless the alert occurs again first. */
  ends: orUndefined(record({ atMs: count, ending })),
  /**
   * True if the incident has ended. An ended incident is still stored for a while, so that a problem that keeps
   * returning can be recognized.
   */
  isOver: flag,
});
/**
 * An incident: one ongoing problem with one subject, such as a late schedule. Repeated occurrences of the problem are
 * counted in the same incident until it ends.
 */
export type IncidentRecord = ValueOf<typeof incidentRecord>;

export const outboxMessage = record({
  /** The message's sequence number, which is unique. The message's id is derived from it. */
  order: count,
  to: text,
  phase: word('began', 'continues', 'over'),
  /** A copy of the incident at the time when the message was created. */
  incident: incidentRecord,
  failedTries: count,
  error: text,
  /** The time of the next delivery attempt. Undefined if the cluster has given up delivering the message. */
  nextTryMs: orUndefined(count),
});
/** A message to one receiver. It stays in the outbox until a leader reports that it was delivered. */
export type OutboxMessage = ValueOf<typeof outboxMessage>;

/** Read access to notifications, incidents and the outbox. All lists are ordered oldest first. */
export interface NotificationsView {
  get(name: string): NotificationRecord | undefined;
  all(): readonly NotificationRecord[];
  incidents(): readonly IncidentRecord[];
  outbox(): readonly OutboxMessage[];
}

/**
 * Returns the lookup key of an incident (an ongoing problem that a notification reports). The key combines the
 * notification, the type of alert and the affected thing, such as a queue. There is at most one incident for each
 * combination.
 */
export function placeOfIncident({ notification, subject }: Pick<IncidentRecord, 'notification' | 'subject'>): string {
  return `${notification} ${subject.trouble} ${subject.kind} ${subject.id}`;
}

/**
 * Returns whose share of the incidents an incident takes: one notification's alerts of one kind. Steps that wait for a
 * signal are also told apart by queue, because a single queue can have any number of them.
 */
export function userOfIncident({
  notification,
  subject,
  facts,
}: Pick<IncidentRecord, 'notification' | 'subject' | 'facts'>): string {
  return `${notification} ${subject.trouble} ${subject.kind} ${facts.wait?.queue ?? ''}`;
}

/** Returns whose share of the outbox a message takes. A receiver that is down fills only its own shares. */
export function userOfMessage({ incident, to }: OutboxMessage): string {
  return `${userOfIncident(incident)} ${to}`;
}
