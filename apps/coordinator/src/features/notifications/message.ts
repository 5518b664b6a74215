import { stripVTControlCharacters } from 'node:util';
import type { FailedJob, IncidentRecord, JobNames, OutboxMessage, Subject, Alert } from '@synod/jobs';
import { taskName } from '@synod/wire';
import { keyWarning, warningText } from '../backlog/index.js';
import type { DescribeWaits } from './awaited-runs.js';
import { keepStart } from './chat/chat-text.js';
import { splitComponentId } from './component-ids.js';
import { nameWithItems } from '../workflows/index.js';
import type { FailedChild } from './failed-child.js';
import { messageFailedRuns, messageRun, oneLine, RunText } from './run-text.js';
import type { FindScheduleDay, MessageFailedRun, MessageRun } from './run-text.js';

/** The message that a receiver gets. A webhook gets exactly this object as JSON. */
export interface Message {
  /** Stays the same when the message is resent, so that receivers can deduplicate. */
  readonly id: string;
  readonly incidentKey: string;
  readonly type: Alert | 'test';
  readonly status: OutboxMessage['phase'];
  readonly notification: string;
  readonly title: string;
  /** Human-readable details, one line each. */
  readonly details: readonly string[];
  readonly timeMs: number;
  readonly sinceMs: number;
  readonly count: number;
  readonly link?: string | undefined;
  readonly scheduleId?: string | undefined;
  /** The description of the schedule that the alert is about, or whose run it is about. */
  readonly scheduleDescription?: string | undefined;
  readonly memberId?: string | undefined;
  readonly nominalMs?: number | undefined;
  readonly workers?: IncidentRecord['facts']['workers'];
  readonly job?: MessageJob | undefined;
  readonly wait?: MessageWait | undefined;
  /** The run that failed or waits. At the end of an incident about a schedule, the run that has succeeded. */
  readonly run?: MessageRun | undefined;
  readonly failedRuns?: readonly MessageFailedRun[] | undefined;
}

/** What a job is called, and whom it is for. */
type MessageNames = { readonly [Field in keyof JobNames]?: string | undefined };

/** A step or handler that waits for a signal, or has stopped waiting. */
interface MessageWait extends MessageNames {
  /** The step, or the job and the name of its handler's signal, such as `ID.approve`. */
  readonly step: string;
  /** The items on the way to the step, outermost first. Absent if there are none. */
  readonly items: readonly string[] | undefined;
  readonly prompt: string;
  /** The command that gives the signal. */
  readonly command: string;
  /** When the step times out. Absent if it has no timeout. */
  readonly untilMs: number | undefined;
  /** How the wait ended. Absent while the step waits. */
  readonly outcome: string | undefined;
}

/**
 * A failed job. For a workflow or an array, the handler, exit status, signal, worker, host and lines are those of
 * `part`. So are the name and the limit key, if `part` has them.
 */
interface MessageJob extends Omit<FailedJob, 'stdoutTail' | 'stderrTail'> {
  /** The name of the child job that explains the failure. */
  readonly part?: string;
  /** The description of `part`, if it differs from the job's own. */
  readonly partDescription?: string;
  /** The items on the way to `part`, outermost first. Long ones are shortened. */
  readonly items?: readonly string[];
  readonly lastLines: readonly string[];
}

export interface MessageSource {
  readonly clusterId: string;
  /** Returns undefined if there is no console to link to. */
  readonly consoleUrl: () => string | undefined;
  readonly findScheduleDay?: FindScheduleDay;
  readonly descriptionOfSchedule?: (scheduleId: string) => string | undefined;
  readonly describeWaits?: DescribeWaits;
}

const LINES_OF_EACH_STREAM = 10;
/** Chat services cut the end of a long message, where descriptions would push out the cause of a failure. */
const MAX_DESCRIPTION_CHARACTERS = 200;
const NOT_STARTED = 'no worker started it in time';

export function incidentKeyOf(clusterId: string, { order }: IncidentRecord): string {
  return `${clusterId}-i${order}`;
}

export function messageOf(
  { order, phase, incident }: OutboxMessage,
  { clusterId, consoleUrl, findScheduleDay, descriptionOfSchedule, describeWaits }: MessageSource,
  child?: FailedChild,
  waitingItems: readonly string[] = [],
): Message {
  const { subject, facts, notification, sinceMs, count } = incident;
  const base = consoleUrl();
  const job = phase === 'over' || facts.job === undefined ? undefined : messageJob(facts.job, child);
  const wait = messageWait(incident, waitingItems);
  const runs = new RunText(incident, findScheduleDay);
  const scheduleDescription = descriptionOfSchedule?.(runs.scheduleId);
  const isLate = subject.kind === 'schedule' && subject.trouble === 'late' && phase !== 'over';
  return {
    id: `${clusterId}-m${order}`,
    incidentKey: incidentKeyOf(clusterId, incident),
    type: subject.trouble,
    status: phase,
    notification,
    title:
      phase === 'over'
        ? titleOfEnd(incident, runs)
        : `${problemOf(incident, runs)}${phase === 'continues' ? ` (${count} times so far)` : ''}`,
    details: [
      ...descriptionDetails(scheduleDescription, job ?? wait ?? {}),
      ...nameDetails(job ?? wait ?? {}),
      ...runs.runDetails(),
      ...(job ? jobDetails(job) : []),
      ...(wait ? waitDetails(wait) : []),
      ...(isLate && describeWaits ? describeWaits(subject.id) : []),
      ...details(incident, phase),
      ...runs.undoneDetails(job?.jobId),
    ],
    timeMs: incident.toldAtMs,
    sinceMs,
    count,
    link: base && `${base}${job ? `/jobs/${job.jobId}` : pathOf(subject)}`,
    scheduleId: subject.kind === 'schedule' ? subject.id : undefined,
    scheduleDescription,
    memberId: memberIdOf(subject),
    nominalMs: facts.nominalMs,
    workers: facts.workers,
    job,
    wait,
    run: messageRun(incident),
    failedRuns: messageFailedRuns(incident),
  };
}

export function testMessage(notification: string, timeMs: number, { clusterId, consoleUrl }: MessageSource): Message {
  const id = `${clusterId}-t${timeMs}`;
  return {
    id,
    incidentKey: id,
    type: 'test',
    status: 'began',
    notification,
    title: `Test of the notification ${notification}`,
    details: ['Nothing is wrong. Real alerts will arrive here.'],
    timeMs,
    sinceMs: timeMs,
    count: 1,
    link: consoleUrl(),
  };
}

/** Describes an incident in one line. */
export function titleOf(incident: IncidentRecord, { findScheduleDay }: MessageSource): string {
  return problemOf(incident, new RunText(incident, findScheduleDay));
}

function problemOf(incident: IncidentRecord, runs: RunText): string {
  const { trouble, kind, id } = incident.subject;
  const { workers = [] } = incident.facts;
  const ending = trouble === 'allowedFailure' ? 'succeeded with failures' : 'failed';
  switch (kind) {
    case 'schedule':
      return `Schedule ${id} ${trouble === 'late' ? 'is late' : ending}${runs.ofProblem()}`;
    case 'queue':
      return `A job of the queue ${id} ${ending}${runs.ofRun()}`;
    case 'workers':
      return workers.length === 1 ? `Worker ${workers[0]?.workerId} was lost` : 'Workers were lost';
    case 'member':
      return `The cluster is short of the coordinator ${id}`;
    case 'step':
      return `${waitText(incident, 'waits')}${runs.ofRun()}`;
    case 'backlog':
      return 'The cluster is running out of room for jobs';
    case 'clock':
      return 'Cluster time is far from the clocks of the coordinators';
    case 'component':
      return `${componentText(id)} is degraded`;
    case 'keys':
      return `The queue ${id} loses idempotency keys early`;
    case 'others':
      return `Too many "${trouble}" alerts to report separately`;
  }
}

function titleOfEnd(incident: IncidentRecord, runs: RunText): string {
  const {
    subject: { trouble, kind, id },
    ends,
  } = incident;
  if (ends?.ending !== 'recovered') return `Closed: ${problemOf(incident, runs)}`;
  const fully = trouble === 'allowedFailure' ? ' without failures' : '';
  if (kind === 'schedule') return `Over: Schedule ${id} has succeeded${fully}${runs.ofRun()}`;
  if (kind === 'step') return `Over: ${waitText(incident, 'no longer waits')}${runs.ofRun()}`;
  if (kind === 'backlog') return 'Over: The cluster has room for jobs again';
  if (kind === 'clock') return 'Over: Cluster time agrees with the clocks of the coordinators again';
  if (kind === 'component') return `Over: ${componentText(id)} works again`;
  if (kind === 'queue') return `Over: Jobs of the queue ${id} succeed${fully} again`;
  return kind === 'member' ? `Over: Coordinator ${id} is back` : 'Over: The lost workers are back';
}

function waitText({ subject: { id }, facts }: IncidentRecord, verb: 'waits' | 'no longer waits'): string {
  const name = facts.wait?.signalName;
  if (name === undefined) return `Step ${id} ${verb} for a signal`;
  return `Job ${id.slice(0, id.lastIndexOf('.'))} ${verb} for the signal ${name}`;
}

function memberIdOf({ kind, id }: Subject): string | undefined {
  if (kind === 'component') return splitComponentId(id).memberId;
  return kind === 'member' ? id : undefined;
}

function componentText(id: string): string {
  const { memberId, component } = splitComponentId(id);
  return `The component ${component} of the coordinator ${memberId}`;
}

/** These texts come from users, so they stay out of the title, which some chat services read as markup. */
function nameDetails({ handler, name, limitKey }: MessageNames): readonly string[] {
  const facts = { Task: taskName(handler, name), 'Limit key': limitKey };
  return Object.entries(facts).flatMap(([title, value]) => (value ? `${title}: ${oneLine(value)}` : []));
}

function descriptionDetails(
  ofSchedule: string | undefined,
  { description, partDescription }: MessageNames & Pick<MessageJob, 'partDescription'>,
): readonly string[] {
  const facts = { 'Schedule description': ofSchedule, Description: description, 'Step description': partDescription };
  return Object.entries(facts).flatMap(([title, value = '']) => {
    const text = keepStart(oneLine(value).trim(), MAX_DESCRIPTION_CHARACTERS);
    return text === '' ? [] : `${title}: ${text}`;
  });
}

function jobDetails({
  jobId,
  part = '',
  items = [],
  state,
  exitCode,
  signal,
  message,
  workerId,
  host,
}: MessageJob): readonly string[] {
  const why = state === 'expired' ? NOT_STARTED : plain(message);
  const facts = {
    Job: jobId,
    [/^\d+$/.test(part) ? 'Array task' : 'Step']: nameWithItems(part, items),
    'Exit status': exitCode ?? '',
    Signal: signal,
    Why: why,
    Host: host,
    Worker: workerId,
  };
  return Object.entries(facts).flatMap(([name, value]) => (value === '' ? [] : `${name}: ${value}`));
}

function messageWait(
  { subject: { kind, id }, facts: { wait } }: IncidentRecord,
  items: readonly string[],
): MessageWait | undefined {
  if (kind !== 'step' || wait === undefined) return undefined;
  return {
    step: id,
    handler: wait.handler,
    name: wait.name,
    limitKey: wait.limitKey,
    description: wait.description,
    items: items.length === 0 ? undefined : items,
    prompt: plain(wait.prompt),
    command: `synod job signal ${id}`,
    untilMs: wait.untilMs || undefined,
    outcome: plain(wait.outcome) || undefined,
  };
}

function waitDetails({ items, prompt, command, untilMs, outcome }: MessageWait): readonly string[] {
  const question = [...(items ? [`Item: ${items.join(', ')}`] : []), ...(prompt === '' ? [] : [`Prompt: ${prompt}`])];
  if (outcome !== undefined) return [...question, `Outcome: ${outcome}`];
  const timeout = untilMs === undefined ? [] : [`Times out: ${timeText(untilMs)}`];
  return [...question, `To approve: ${command}`, `To reject: ${command} --reject`, ...timeout];
}

const ENDINGS = {
  recovered: [],
  quiet: ['Nothing more has happened for a day.'],
  changed: ['It was changed or removed.'],
};

function details(incident: IncidentRecord, phase: Message['status']): readonly string[] {
  const { facts, sinceMs, count, ends } = incident;
  const { nominalMs, workers = [] } = facts;
  return [
    ...(nominalMs === undefined || phase === 'over' ? [] : [`No success since it was due at ${timeText(nominalMs)}`]),
    ...workers.map(({ workerId, host }) => `Lost: ${workerId}${host === '' ? '' : ` on ${host}`}`),
    ...(phase === 'over' ? [] : warningsOf(incident).map((warning) => `Warning: ${warning}`)),
    `Began: ${timeText(sinceMs)}`,
    ...(count > 1 ? [`Happened: ${count} times`] : []),
    ...(phase === 'over' && ends !== undefined ? ENDINGS[ends.ending] : []),
  ];
}

function warningsOf({ subject, facts: { warnings = [], keyKind } }: IncidentRecord): readonly string[] {
  return keyKind === undefined ? warnings : [warningText(keyWarning(keyKind, [subject.id]))];
}

function pathOf({ kind, id }: Subject): string {
  const name = encodeURIComponent(id);
  return {
    schedule: `/schedules/${name}`,
    queue: `/jobs?queue=${name}`,
    workers: '/workers',
    member: '/cluster',
    backlog: '/cluster',
    clock: '/cluster',
    component: '/cluster',
    keys: '/cluster',
    step: `/jobs/${name.replace(/\..*/, '')}`,
    others: '/',
  }[kind];
}

function messageJob(job: FailedJob, child: FailedChild | undefined): MessageJob {
  if (child === undefined) return withLines(job);
  const { jobId, state, queue } = job;
  const { part, items } = child;
  const { description: partDescription, ...ofChild } = child.job;
  const cause = child.job.state === 'expired' ? NOT_STARTED : child.job.message;
  // A parent's own message, such as "2 of 10 failed", may lack the cause. A stopped child has none to add.
  const addsCause = child.job.state !== 'cancelled' && !job.message.includes(cause);
  const message = addsCause ? `${job.message}; ${nameWithItems(part, items)}: ${cause}` : job.message;
  return {
    ...withLines({ ...job, ...ofChild, jobId, state, queue, message }),
    part,
    ...(partDescription && partDescription !== job.description && { partDescription }),
    ...(items.length > 0 && { items }),
  };
}

function withLines({ stdoutTail, stderrTail, ...job }: FailedJob): MessageJob {
  const texts = [stdoutTail, stderrTail].map((tail) => plain(Buffer.from(tail, 'base64').toString()).trimEnd());
  return {
    ...job,
    lastLines: texts.flatMap((text) => (text === '' ? [] : text.split('\n').slice(-LINES_OF_EACH_STREAM))),
  };
}

/** Strips terminal colours and other control characters. */
function plain(text: string): string {
  return stripVTControlCharacters(text)
    .replace(/\r\n?/g, '\n')
    .replace(/[^\P{Cc}\n\t]/gu, '');
}

function timeText(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}
