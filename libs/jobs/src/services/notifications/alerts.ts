import { isDeadLetter, hasFailedAsExpected } from '../../model/records/jobs/failures.js';
import {
  ALERT_NAMES_LEVEL,
  FAIR_POOLS_LEVEL,
  NOTIFICATIONS_LEVEL,
  RUN_ALERTS_LEVEL,
} from '../../model/records/feature-levels.js';
import type { JobRecord, JobSpec, JobState } from '../../model/records/jobs/job.js';
import type { KeyKind } from '../../model/records/jobs/idempotency-key.js';
import { scheduleIdOf } from '../../model/records/jobs/job-filter.js';
import type { JournalEntry } from '../../model/records/journals/journal.js';
import { signalText } from '../../model/records/workflows/signal.js';
import { successOwedAfterMs } from '../../model/records/schedules/schedule.js';
import type { ScheduleResults } from '../../model/records/schedules/schedule.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { allStepsOf } from '../../model/records/workflows/step-graph.js';
import { childName } from '../../model/records/workflows/workflow.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ReviewIncidents } from '../../model/commands/notification-commands.js';
import { coveredThroughMs } from './failed-runs.js';
import {
  end,
  recordOccurrence,
  isRecovering,
  openIncident,
  QUIET_MS,
  recovered,
  settleDueIncidents,
} from './incidents.js';
import { namesOfJob } from './job-names.js';
import { factsOfRun } from './run-facts.js';
import { failedRunsAfter, settleFailures, settleLateness, successOf } from './schedule-runs.js';
import type { FinishedRun } from './schedule-runs.js';
import type {
  Facts,
  FailedJob,
  IncidentRecord,
  JobNames,
  NotificationSpec,
  Subject,
  Alert,
} from '../../model/records/cluster/notification.js';
import { endedAfterCancel } from '../../model/records/jobs/phase.js';

// Decides what raises an alert and what clears it. An alert is recorded by the same log entry that causes it, so a
// change of leader can't lose it.

/**
 * How much of the end of a job's output an alert includes, in base64 characters. It must be a multiple of four, so that
 * the shortened text is still valid base64.
 */
const TAIL_CHARACTERS = 2_000;
const MESSAGE_CHARACTERS = 500;
const MAX_NAMED_WORKERS = 50;
const MAX_NAMED_STEPS = 3;
const WORKERS: Subject = { trouble: 'workerLost', kind: 'workers', id: '' };
const BACKLOG: Subject = { trouble: 'cluster', kind: 'backlog', id: '' };
const CLOCK: Subject = { trouble: 'cluster', kind: 'clock', id: '' };

const ofSchedule = (alert: Alert, id: string): Subject => ({ trouble: alert, kind: 'schedule', id });
const ofQueue = (alert: Alert, { spec }: JobEntry): Subject => ({ trouble: alert, kind: 'queue', id: spec.queue });
const ofMember = (id: string): Subject => ({ trouble: 'cluster', kind: 'member', id });
const ofComponent = (id: string): Subject => ({ trouble: 'cluster', kind: 'component', id });
const ofStep = (state: JobsState, step: JobEntry): Subject => ({
  trouble: 'signal',
  kind: 'step',
  id: nameInRun(state, step),
});

/** Returns the name of an unfinished job within its run, such as `ID.each.2.approve`. */
function nameInRun(state: JobsState, { jobId, part }: JobEntry): string {
  return part === undefined ? jobId : `${nameInRun(state, state.parents.of(part))}.${childName(part)}`;
}

const ofHandler = ({ jobId }: JobEntry, name: string): Subject => ({
  trouble: 'signal',
  kind: 'step',
  id: `${jobId}.${name}`,
});

/** Raises or clears alerts for a job that has reached its final state. */
export function noteJobEnd(state: JobsState, job: JobEntry): void {
  const finished = finishedRunOf(state, job);
  if (finished !== undefined) recordScheduleResult(state, finished);
  if (isDeadLetter(job) && !endedAfterCancel(job)) {
    noteFailure(state, 'failed', job, finished);
  }
  if (job.state !== 'succeeded') return;
  if (hasChildren(job)) noteAllowedFailures(state, job, finished);
  if (state.incidents.size === 0) return;
  if (finished !== undefined) return noteSuccessfulRun(state, finished);
  for (const name of subscribers(state, 'failed', job.spec, job.firing?.scheduleId)) {
    recovered(state, openIncident(state, name, ofQueue('failed', job)));
  }
}

/** Raises an alert for a run that has succeeded with failures. A run without any settles the earlier alerts. */
function noteAllowedFailures(state: JobsState, job: ParentEntry, finished: FinishedRun | undefined): void {
  if (job.parts.allowedFailures > 0) return noteFailure(state, 'allowedFailure', job, finished);
  if (finished !== undefined) {
    const subject = ofSchedule('allowedFailure', finished.schedule.scheduleId);
    for (const incident of openIncidentsFor(state, subject)) settleFailures(state, incident, finished);
  } else if (allStepsOf(job.spec).some(({ allowFailure }) => allowFailure)) {
    for (const name of subscribers(state, 'allowedFailure', job.spec, job.firing?.scheduleId)) {
      recovered(state, openIncident(state, name, ofQueue('allowedFailure', job)));
    }
  }
}

function noteFailure(state: JobsState, alert: Alert, job: JobEntry, finished: FinishedRun | undefined): void {
  const subject = finished === undefined ? ofQueue(alert, job) : ofSchedule(alert, finished.schedule.scheduleId);
  for (const name of subscribers(state, alert, job.spec, job.firing?.scheduleId)) {
    const listsRuns = finished !== undefined && state.featureLevel >= RUN_ALERTS_LEVEL;
    const runs = listsRuns && { failedRuns: failedRunsAfter(state, openIncident(state, name, subject), finished) };
    recordOccurrence(state, name, subject, { job: describe(state, job), ...factsOfRun(state, job), ...runs });
  }
}

function noteSuccessfulRun(state: JobsState, finished: FinishedRun): void {
  const { scheduleId } = finished.schedule;
  const failed = openIncidentsFor(state, ofSchedule('failed', scheduleId));
  const late = openIncidentsFor(state, ofSchedule('late', scheduleId));
  if (state.featureLevel < RUN_ALERTS_LEVEL) {
    for (const incident of [...failed, ...late]) recovered(state, incident);
    return;
  }
  for (const incident of failed) settleFailures(state, incident, finished);
  for (const incident of late) settleLateness(state, incident, finished);
}

/**
 * Ends a schedule's active alerts of the kind `alert`. Call this when the schedule is deleted, or after a change to the
 * settings that determine whether the schedule is late.
 */
export function clearAlert(state: JobsState, alert: Alert, scheduleId: string): void {
  for (const incident of openIncidentsFor(state, ofSchedule(alert, scheduleId))) end(state, incident, 'changed');
}

/**
 * Raises an alert for a lost worker. Further lost workers are added to the same ongoing alert, so that the failure of a
 * whole rack causes only one message.
 */
export function noteWorkerLost(state: JobsState, workerId: string, host: string): void {
  for (const name of subscribers(state, 'workerLost')) {
    const { workers = [], unnamedWorkers = 0 } = openIncident(state, name, WORKERS)?.facts ?? {};
    const awaited = workers.filter(({ lostAtMs }) => lostAtMs > state.timeMs - QUIET_MS);
    const isFull = awaited.length === MAX_NAMED_WORKERS;
    if (!isFull) awaited.push({ workerId, host, lostAtMs: state.timeMs });
    recordOccurrence(state, name, WORKERS, { workers: awaited, unnamedWorkers: unnamedWorkers + Number(isFull) });
  }
}

/**
 * Called when a lost worker is online again. Removes the worker from every ongoing "workers lost" alert (an incident).
 */
export function noteWorkerBack(state: JobsState, workerId: string): void {
  for (const incident of openIncidentsFor(state, WORKERS)) {
    const { workers: named = [], unnamedWorkers: unnamed = 0 } = incident.facts;
    const workers = named.filter((lost) => lost.workerId !== workerId);
    const unnamedWorkers = workers.length < named.length ? unnamed : Math.max(0, unnamed - 1);
    const changed = { ...incident, facts: { workers, unnamedWorkers } };
    state.incidents.set(changed);
    if (workers.length + unnamedWorkers === 0) recovered(state, changed);
  }
}

/** Raises an alert for a queue that has lost an idempotency key too early. It ends after a day without such a loss. */
export function noteKeyLost(state: JobsState, keyKind: KeyKind, queue: string): void {
  for (const name of subscribers(state, 'cluster')) {
    recordOccurrence(state, name, { trouble: 'cluster', kind: 'keys', id: queue }, { keyKind });
  }
}

/** Raises an alert for a step that has begun to wait for a signal. A filter may match the step or its workflow. */
export function noteSignalWanted(state: JobsState, workflow: JobEntry, step: JobEntry, prompt: string): void {
  const root = outermostOf(state, workflow);
  const names = [root, step].flatMap(({ spec }) => subscribers(state, 'signal', spec, root.firing?.scheduleId));
  const place = state.featureLevel >= FAIR_POOLS_LEVEL ? { queue: root.terms.queue } : {};
  const wait = { prompt, untilMs: step.waitsUntilMs, outcome: '', ...place, ...namesInAlert(state, step, root) };
  for (const name of new Set(names))
    recordOccurrence(state, name, ofStep(state, step), { wait, ...factsOfRun(state, root) });
}

function outermostOf(state: JobsState, job: JobEntry): JobEntry {
  return job.part === undefined ? job : outermostOf(state, state.parents.of(job.part));
}

/** Raises an alert for a job that is suspended until a signal comes. A filter may match the job or its workflow. */
export function noteHandlerSignalWanted(state: JobsState, job: JobEntry, awaited: JournalEntry): void {
  const root = outermostOf(state, job);
  const names = [root, job].flatMap(({ spec }) => subscribers(state, 'signal', spec, scheduleIdOf(root)));
  const { name: signalName, prompt = '', untilMs = 0 } = awaited;
  const wait = { prompt, untilMs, outcome: '', queue: root.terms.queue, signalName, ...namesInAlert(state, job, root) };
  for (const name of new Set(names))
    recordOccurrence(state, name, ofHandler(job, signalName), { wait, ...factsOfRun(state, root) });
}

/** Ends the alerts for a suspended job whose signal has come, or has not come in time. */
export function noteHandlerWaitEnd(state: JobsState, job: JobEntry, { name, signal }: JournalEntry): void {
  endWaitAlerts(state, ofHandler(job, name), signal === undefined ? 'timed out' : signalText(signal));
}

/** Ends the alerts for a step or job that stops waiting for a signal, and is about to finish in the state `final`. */
export function noteWaitEnd(state: JobsState, job: JobEntry, final: JobState): void {
  const outcome = final === 'cancelled' ? final : job.signal ? signalText(job.signal) : job.cancelReason;
  const name = job.journal?.waitsFor;
  endWaitAlerts(state, name === undefined ? ofStep(state, job) : ofHandler(job, name), outcome);
}

function endWaitAlerts(state: JobsState, subject: Subject, outcome: string): void {
  for (const incident of openIncidentsFor(state, subject)) {
    const { wait } = incident.facts;
    end(state, { ...incident, facts: wait ? { ...incident.facts, wait: { ...wait, outcome } } : {} }, 'recovered');
  }
}

export function reviewIncidents(state: JobsState, review: ReviewIncidents): void {
  for (const { scheduleId, revision, nominalMs } of review.late) {
    const schedule = state.schedules.get(scheduleId);
    // The leader found this schedule late when it proposed this command, but that finding may be outdated by now. Skip
    // the schedule if it has been edited since, or if one of its jobs has succeeded since.
    if (schedule?.revision !== revision || successOwedAfterMs(schedule) >= nominalMs) continue;
    for (const name of subscribers(state, 'late', schedule.job, scheduleId))
      recordOngoing(state, name, ofSchedule('late', scheduleId), { nominalMs });
  }
  for (const id of review.membersAway)
    for (const name of subscribers(state, 'cluster')) recordOngoing(state, name, ofMember(id), {});
  for (const id of review.membersBack)
    for (const incident of openIncidentsFor(state, ofMember(id))) recovered(state, incident);
  for (const id of review.membersRemoved)
    for (const incident of openIncidentsFor(state, ofMember(id))) end(state, incident, 'changed');
  if (review.backlog !== undefined) reviewWarnings(state, BACKLOG, review.backlog.warnings);
  if (review.clock !== undefined) reviewWarnings(state, CLOCK, review.clock.warnings);
  for (const { id, reason } of review.components?.degraded ?? [])
    for (const name of subscribers(state, 'cluster'))
      recordOngoing(state, name, ofComponent(id), { warnings: [reason] });
  for (const id of review.components?.recovered ?? [])
    for (const incident of openIncidentsFor(state, ofComponent(id))) recovered(state, incident);
  settleDueIncidents(state);
}

function reviewWarnings(state: JobsState, subject: Subject, warnings: readonly string[]): void {
  if (warnings.length === 0) {
    for (const incident of openIncidentsFor(state, subject)) recovered(state, incident);
  } else {
    for (const name of subscribers(state, 'cluster')) recordOngoing(state, name, subject, { warnings });
  }
}

/**
 * Raises an alert for a lasting problem, such as a late schedule. Does nothing if an alert for the same problem is
 * still active. Duplicates are expected, because each new leader reports the problem again.
 */
function recordOngoing(state: JobsState, name: string, subject: Subject, facts: Facts): void {
  const known = openIncident(state, name, subject);
  if (known === undefined || isRecovering(known)) recordOccurrence(state, name, subject, facts);
}

/** Returns undefined unless the job is a run of a schedule that still exists. */
function finishedRunOf(state: JobsState, job: JobEntry): FinishedRun | undefined {
  const { firing } = job;
  if (firing === undefined || state.featureLevel < NOTIFICATIONS_LEVEL) return undefined;
  const schedule = state.schedules.get(firing.scheduleId);
  return schedule && { schedule, job, firing };
}

/** Stores the result of a run in its schedule's record. */
function recordScheduleResult(state: JobsState, finished: FinishedRun): void {
  const { schedule, job } = finished;
  const allowedFailures = job.parts?.allowedFailures ?? 0;
  const lastResult = {
    jobId: job.jobId,
    state: job.state,
    finishedAtMs: state.timeMs,
    ...(allowedFailures > 0 && { allowedFailures }),
    ...(hasFailedAsExpected(job) && { expectedError: true as const }),
  };
  const success = job.state === 'succeeded' ? resultsOfSuccess(state, finished) : {};
  schedule.results = { ...schedule.results, lastResult, ...success };
  state.schedules.touch(schedule);
}

function resultsOfSuccess({ featureLevel, timeMs }: JobsState, finished: FinishedRun): ScheduleResults {
  if (featureLevel < RUN_ALERTS_LEVEL) return { lastSuccessMs: timeMs };
  const coveredMs = Math.max(successOwedAfterMs(finished.schedule), coveredThroughMs(successOf(finished)));
  return { lastSuccessMs: timeMs, coveredThroughMs: coveredMs };
}

function openIncidentsFor(state: JobsState, subject: Subject): readonly IncidentRecord[] {
  if (!state.incidents.hasSubjectId(subject.id)) return [];
  return state.notifications.all().flatMap(({ name }) => openIncident(state, name, subject) ?? []);
}

/** Returns the names of the notifications that subscribe to this alert and whose filters match the job. */
function subscribers(state: JobsState, alert: Alert, job?: JobSpec, scheduleId?: string): readonly string[] {
  return state.notifications
    .all()
    .filter(({ spec }) => spec.on.includes(alert) && (job === undefined || covers(spec, job, scheduleId)))
    .map(({ name }) => name);
}

function covers({ queue, schedule, labels }: NotificationSpec, job: JobSpec, scheduleId: string | undefined): boolean {
  if ((queue !== '' && queue !== job.queue) || (schedule !== '' && schedule !== scheduleId)) return false;
  return Object.entries(labels).every(([name, value]) => job.labels[name] === value);
}

function describe(state: JobsState, job: JobEntry): FailedJob {
  const host = state.workers.get(job.attempts.at(-1)?.workerId ?? '')?.description.host ?? '';
  const described = Object.assign(describeFailedJob(job, host), namesInAlert(state, job));
  if (job.state !== 'succeeded' || job.parts === undefined) return described;
  return { ...described, message: allowedFailuresText(job.parts) };
}

/** A child job that has no name, limit key or description of its own gets that of `root`, its outermost job. */
function namesInAlert({ featureLevel }: JobsState, job: JobEntry, root = job): JobNames {
  return featureLevel < ALERT_NAMES_LEVEL ? {} : { ...namesOfJob(root.spec), ...namesOfJob(job.spec) };
}

function allowedFailuresText(parts: ChildrenEntry): string {
  const indexes = parts.stepsWithAllowedFailures();
  const texts = indexes.slice(0, MAX_NAMED_STEPS).map((index) => {
    const { reason } = parts.noteOf(index);
    return `step ${parts.steps[index]?.name}: ${reason || parts.states.get(index)}`;
  });
  const unnamed = indexes.length - texts.length;
  return [...texts, ...(unnamed > 0 ? [`and ${unnamed} more`] : [])].join('; ');
}

/** Returns the details of a failed job that an alert includes. `host` is the host of the job's last attempt. */
export function describeFailedJob(job: JobEntry | JobRecord, host: string): FailedJob {
  const { workerId = '', end: last } = job.attempts.at(-1) ?? {};
  const cause = job.journal?.cleanUp?.failure ?? last;
  return {
    jobId: job.jobId,
    state: job.state,
    queue: job.spec.queue,
    workerId,
    host,
    exitCode: last?.exitCode,
    signal: last?.signal ?? '',
    message: (cause?.message ?? (job.parts?.failure || job.cancelReason)).slice(0, MESSAGE_CHARACTERS),
    stdoutTail: last?.stdoutTail.slice(-TAIL_CHARACTERS) ?? '',
    stderrTail: last?.stderrTail.slice(-TAIL_CHARACTERS) ?? '',
  };
}
