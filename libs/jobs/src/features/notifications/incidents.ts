import type { JobsState } from '../../state-machine/jobs-state.js';
import { post } from './outbox.js';
import { placeOfIncident } from './records.js';
import type { Ending, Facts, IncidentRecord, Subject } from './records.js';

// The life of an incident: one message when it begins, a summary at most hourly, one when it is over. A change of a figure needs a feature level.

const SUMMARY_EVERY_MS = 3_600_000;
/** A trouble that is back within this time comes and goes. */
const REMEMBERED_MS = 3_600_000;
const QUEUE_CALM_MS = 10 * 60_000;
/** A queue may never get another job, and a worker may never come back. */
export const QUIET_MS = 24 * 3_600_000;
const MAX_INCIDENTS = 10_000;

/** The one that is not over. */
export function openIncident(state: JobsState, notification: string, subject: Subject): IncidentRecord | undefined {
  const incident = state.incidents.get(placeOfIncident({ notification, subject }));
  return incident?.isOver === false ? incident : undefined;
}

/** The trouble has happened, for the first time or again. */
export function recordOccurrence(state: JobsState, notification: string, subject: Subject, facts: Facts): void {
  const { incidents, timeMs } = state;
  const known = incidents.get(placeOfIncident({ notification, subject }));
  if (known === undefined && incidents.size >= MAX_INCIDENTS && subject.kind !== 'others')
    return recordOccurrence(state, notification, { ...subject, kind: 'others', id: '' }, facts);
  const lasts = subject.kind === 'schedule' || subject.kind === 'member';
  const ends = lasts ? undefined : ({ atMs: timeMs + QUIET_MS, ending: 'quiet' } as const);
  const latest = { facts, lastAtMs: timeMs, ends };
  if (known?.isOver === false) return incidents.set({ ...known, ...latest, count: known.count + 1 });
  if (known !== undefined) incidents.delete(known);
  // In a queue, one job's success says little about the others.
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

/** Its subject is well again. */
export function recovered(state: JobsState, incident: IncidentRecord | undefined): void {
  if (incident === undefined || isCalming(incident)) return;
  const atMs = incident.lastAtMs + incident.calmMs;
  if (atMs <= state.timeMs) end(state, incident, 'recovered');
  else state.incidents.set({ ...incident, ends: { atMs, ending: 'recovered' } });
}

/** Its subject is well, and has to stay so for a while. */
export function isCalming({ ends }: IncidentRecord): boolean {
  return ends?.ending === 'recovered';
}

export function end(state: JobsState, incident: IncidentRecord | undefined, ending: Ending): void {
  if (incident !== undefined)
    notify(state, { ...incident, isOver: true, ends: { atMs: state.timeMs, ending } }, 'over');
}

/** When `reviewIncidents` has something to do for it; Infinity: never. */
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
