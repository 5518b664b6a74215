import { jobState } from '../jobs/job.js';
import {
  count,
  flag,
  integer,
  labels,
  optional,
  orUndefined,
  secretMark,
  text,
  texts,
  word,
} from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

export const ALERTS = ['failed', 'late', 'workerLost', 'cluster'] as const;
const alert = word(...ALERTS);
export type Alert = ValueOf<typeof alert>;

export const notificationSpec = record({
  to: texts,
  on: list(alert),
  /** `queue`, `schedule` and `labels` filter the jobs and schedules to watch. An empty filter matches all. */
  queue: text,
  schedule: text,
  labels,
  /**
   * The key that signs webhook requests. It is absent if no receiver is a URL, and empty if all URL receivers are Slack
   * webhooks. The empty value still marks the whole record as secret, which keeps the URLs out of unencrypted backups.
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

const failedJob = record({
  jobId: text,
  state: jobState,
  queue: text,
  exitCode: orUndefined(integer),
  signal: text,
  message: text,
  workerId: text,
  host: text,
  /** The end of the job's output, in base64. */
  stdoutTail: text,
  stderrTail: text,
});
/**
 * The details of a failed job, for use in an alert message. They are a copy, because a retry may change the job's own
 * record before the message is sent.
 */
export type FailedJob = ValueOf<typeof failedJob>;

const subject = record({
  trouble: alert,
  /** The kind of thing that the alert is about. `others` is a catch-all, used once too many incidents are open. */
  kind: word('schedule', 'queue', 'workers', 'member', 'others'),
  /** The id of the schedule, queue or member. */
  id: text,
});
/** What an incident is about. */
export type Subject = ValueOf<typeof subject>;

const facts = record({
  /** The job that failed most recently. */
  job: optional(failedJob),
  /** For an alert about a late schedule: the earliest scheduled run time that is still waiting for a successful job. */
  nominalMs: optional(integer),
  /** The lost workers that have not come back. */
  workers: optional(list(record({ workerId: text, host: text, lostAtMs: count }))),
  /** The number of further lost workers that did not fit into `workers`. */
  unnamedWorkers: optional(count),
});
export type Facts = ValueOf<typeof facts>;

const ending = word('recovered', 'quiet', 'changed');
/**
 * Why an incident ended: the problem went away (`recovered`), nothing happened for a day (`quiet`), or the thing that
 * it was about was changed or removed (`changed`).
 */
export type Ending = ValueOf<typeof ending>;

export const incidentRecord = record({
  /** A unique number from which the incident's key is derived. */
  order: count,
  notification: text,
  subject,
  facts,
  sinceMs: count,
  lastAtMs: count,
  count,
  /** `toldAtMs` is when the last message about this incident was created. `toldCount` is `count` at that moment. */
  toldAtMs: count,
  toldCount: count,
  /** How long after the alert's last occurrence the incident stays open, even if the problem has gone away. */
  calmMs: count,
  /** When and why the incident will end, unless the alert occurs again first. */
  ends: orUndefined(record({ atMs: count, ending })),
  /**
   * True once the incident has ended. The record is kept for a while, to notice if the same problem keeps returning.
   */
  isOver: flag,
});
/**
 * An incident: one ongoing problem with one subject, such as a late schedule. Repeated occurrences of the problem are
 * counted in the same incident until it ends.
 */
export type IncidentRecord = ValueOf<typeof incidentRecord>;

export const outboxMessage = record({
  /** A unique number from which the message's id is derived. */
  order: count,
  to: text,
  phase: word('began', 'continues', 'over'),
  /** A copy of the incident at the time when the message was created. */
  incident: incidentRecord,
  failedTries: count,
  error: text,
  /** When delivery is next attempted. Undefined for a dead letter, which is no longer retried. */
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
 * Returns the key of an incident. A notification has at most one incident for each subject, such as a schedule or a
 * queue.
 */
export function placeOfIncident({ notification, subject }: Pick<IncidentRecord, 'notification' | 'subject'>): string {
  return `${notification} ${subject.trouble} ${subject.kind} ${subject.id}`;
}
