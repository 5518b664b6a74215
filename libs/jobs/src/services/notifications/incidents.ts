import type { JobsState } from '../../model/jobs-state.js';
import { post } from './outbox.js';
import { FAIR_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import { placeOfIncident, userOfIncident } from '../../model/records/cluster/notification.js';
import type { Ending, Facts, IncidentRecord, Subject } from '../../model/records/cluster/notification.js';

// An incident groups repeated alerts about the same problem. It sends one message when it starts, at most one summary
// per hour, and one message when it ends. The constants below affect the replicated state, so all coordinators must use
// the same values. A change to a value must therefore be tied to a new feature level.

const SUMMARY_EVERY_MS = 3_600_000;
/**
 * How long an incident (a group of alerts about one problem) is remembered after it ends. If the problem comes back
 * within this time, the new incident stays open until there has been no alert for this same length of time. That keeps
 * a recurring problem from sending many messages.
 */
const REMEMBERED_MS = 3_600_000;
const QUEUE_CALM_MS = 10 * 60_000;
/**
 * An incident ends by itself after this long without a new alert. Otherwise it might never end: for example, a lost
 * worker may never come back.
 */
export const QUIET_MS = 24 * 3_600_000;
export const MAX_INCIDENTS = 10_000;
/** The kinds of incident that stay open until their problem has gone away, however quiet they are. */
const LASTING_KINDS: ReadonlySet<Subject['kind']> = new Set([
  'schedule',
  'member',
  'step',
  'backlog',
  'component',
  'clock',
]);

/** Returns the notification's open incident about `subject` (such as a schedule or a queue), if there is one. */
export function openIncident(state: JobsState, notification: string, subject: Subject): IncidentRecord | undefined {
  const incident = state.incidents.get(placeOfIncident({ notification, subject }));
  return incident?.isOver === false ? incident : undefined;
}

/** Records one occurrence of an alert: opens an incident, or updates the open one. */
export function recordOccurrence(state: JobsState, notification: string, subject: Subject, facts: Facts): void {
  const { incidents, timeMs } = state;
  const known = incidents.get(placeOfIncident({ notification, subject }));
  const needsRoom = known === undefined && incidents.size >= MAX_INCIDENTS && subject.kind !== 'others';
  if (needsRoom && !makeRoomFor(state, userOfIncident({ notification, subject, facts })))
    return recordAmongOthers(state, notification, subject, facts);
  const lasts = LASTING_KINDS.has(subject.kind);
  const ends = lasts ? undefined : ({ atMs: timeMs + QUIET_MS, ending: 'quiet' } as const);
  const latest = { facts, lastAtMs: timeMs, ends };
  if (known?.isOver === false) return incidents.set({ ...known, ...latest, count: known.count + 1 });
  if (known !== undefined) incidents.delete(known);
  // Choose how long the incident must go without alerts before it can end. A problem that recently came back gets the
  // longest time. A problem with a queue also needs some time, because one successful job says little about the queue's
  // other jobs.
  const calmMs = known !== undefined ? REMEMBERED_MS : subject.kind === 'queue' ? QUEUE_CALM_MS : 0;
  const begun = {
    order: state.nextOrder(),
    notification,
    subject,
    sinceMs: timeMs,
    count: 1,
    calmMs,
    isOver: false,
  };
  notify(state, { ...begun, ...latest }, 'began');
}

/** Counts an alert in the one incident that collects the notification's alerts of this type that have no room. */
function recordAmongOthers(state: JobsState, notification: string, subject: Subject, facts: Facts): void {
  recordOccurrence(state, notification, { ...subject, kind: 'others', id: '' }, facts);
}

/**
 * Makes room for an incident of `user`, by merging the oldest incident of the largest user into that user's collecting
 * incident. Returns false, and changes nothing, if `user` would then be the largest itself.
 */
function makeRoomFor(state: JobsState, user: string): boolean {
  const { incidents } = state;
  const oldest = incidents.oldestOfLargestUser;
  if (state.featureLevel < FAIR_POOLS_LEVEL || oldest === undefined) return false;
  if (incidents.countOf(user) + 1 >= incidents.countOf(userOfIncident(oldest))) return false;
  incidents.delete(oldest);
  if (!oldest.isOver) recordAmongOthers(state, oldest.notification, oldest.subject, oldest.facts);
  return true;
}

/**
 * Called when the problem behind an incident has gone away. The incident ends `incident.calmMs` after its last alert.
 * If that time has already passed, it ends now.
 */
export function recovered(state: JobsState, incident: IncidentRecord | undefined): void {
  if (incident === undefined || isRecovering(incident)) return;
  const atMs = incident.lastAtMs + incident.calmMs;
  if (atMs <= state.timeMs) end(state, incident, 'recovered');
  else state.incidents.set({ ...incident, ends: { atMs, ending: 'recovered' } });
}

/** Stores an incident whose facts have changed without a new alert, so that the next summary reports them. */
export function summarizeSoon(state: JobsState, incident: IncidentRecord): void {
  state.incidents.set({ ...incident, toldCount: Math.min(incident.toldCount, incident.count - 1) });
}

/** Whether the problem has gone away, but the incident stays open for a while in case it comes back. */
export function isRecovering({ ends }: IncidentRecord): boolean {
  return ends?.ending === 'recovered';
}

export function end(state: JobsState, incident: IncidentRecord | undefined, ending: Ending): void {
  if (incident !== undefined)
    notify(state, { ...incident, isOver: true, ends: { atMs: state.timeMs, ending } }, 'over');
}

/** Returns when `settleDueIncidents` must next summarize, end or delete the incident. Infinity means never. */
export function incidentDueMs({ isOver, toldAtMs, toldCount, count, ends }: IncidentRecord): number {
  if (isOver) return toldAtMs + REMEMBERED_MS;
  return Math.min(ends?.atMs ?? Infinity, count > toldCount ? toldAtMs + SUMMARY_EVERY_MS : Infinity);
}

export function settleDueIncidents(state: JobsState): void {
  for (const incident of state.incidents.all()) {
    if (incidentDueMs(incident) > state.timeMs) continue;
    const { isOver, ends } = incident;
    if (isOver) state.incidents.delete(incident);
    else if (ends !== undefined && ends.atMs <= state.timeMs) end(state, incident, ends.ending);
    else notify(state, incident, 'continues');
  }
}

function notify(
  state: JobsState,
  incident: Omit<IncidentRecord, 'toldAtMs' | 'toldCount'>,
  phase: Parameters<typeof post>[2],
): void {
  const notified = { ...incident, toldAtMs: state.timeMs, toldCount: incident.count };
  state.incidents.set(notified);
  post(state, notified, phase);
}
