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
  /** This and the next two choose jobs and schedules; empty: all. */
  queue: text,
  schedule: text,
  labels,
  /** There when a receiver is a URL, and empty for Slack alone. Its mark keeps those URLs out of plain backups, too. */
  signingKey: optional(secretMark(text)),
});
/** Who is told of what. */
export type NotificationSpec = ValueOf<typeof notificationSpec>;

export const notificationRecord = record({
  order: count,
  name: text,
  spec: notificationSpec,
  /** Messages that had to make room in the outbox. */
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
  /** Base64. */
  stdoutTail: text,
  stderrTail: text,
});
/** What a message says of a job. It is a copy: the job may be run again before the message is sent. */
export type FailedJob = ValueOf<typeof failedJob>;

const subject = record({
  trouble: alert,
  /** `others`: whatever found no room for an incident of its own. */
  kind: word('schedule', 'queue', 'workers', 'member', 'others'),
  /** Of the schedule, queue or member. */
  id: text,
});
/** What an incident is about. */
export type Subject = ValueOf<typeof subject>;

const facts = record({
  /** The last that failed. */
  job: optional(failedJob),
  /** The nominal time since which a late schedule has had no success. */
  nominalMs: optional(integer),
  /** Those that are not back. */
  workers: optional(list(record({ workerId: text, host: text, lostAtMs: count }))),
  /** Lost workers that found no room among those. */
  unnamedWorkers: optional(count),
});
export type Facts = ValueOf<typeof facts>;

const ending = word('recovered', 'quiet', 'changed');
/** Why an incident is over: all is well again; nothing has happened for a day; its subject was changed or removed. */
export type Ending = ValueOf<typeof ending>;

export const incidentRecord = record({
  /** Never used twice: its key is made of it. */
  order: count,
  notification: text,
  subject,
  facts,
  sinceMs: count,
  lastAtMs: count,
  count,
  /** When the last message was made, and the count that it had. */
  toldAtMs: count,
  toldCount: count,
  /** It is over only when it has been well for this long. */
  calmMs: count,
  /** Unless it happens again before. */
  ends: orUndefined(record({ atMs: count, ending })),
  /** It is kept for a while, to know a trouble that comes and goes. */
  isOver: flag,
});
/** One trouble, from its beginning until it is over, as one notification follows it. */
export type IncidentRecord = ValueOf<typeof incidentRecord>;

export const outboxMessage = record({
  /** Never used twice: its id is made of it. */
  order: count,
  to: text,
  phase: word('began', 'continues', 'over'),
  /** As it was when the message was made. */
  incident: incidentRecord,
  failedTries: count,
  error: text,
  /** Undefined: a dead letter. */
  nextTryMs: orUndefined(count),
});
/** A message to one receiver. It stays until a leader has said that it arrived. */
export type OutboxMessage = ValueOf<typeof outboxMessage>;

/** Each list oldest first. */
export interface NotificationsView {
  get(name: string): NotificationRecord | undefined;
  all(): readonly NotificationRecord[];
  incidents(): readonly IncidentRecord[];
  outbox(): readonly OutboxMessage[];
}

/** A notification has one incident at a time for each subject. */
export function placeOfIncident({ notification, subject }: Pick<IncidentRecord, 'notification' | 'subject'>): string {
  return `${notification} ${subject.trouble} ${subject.kind} ${subject.id}`;
}
