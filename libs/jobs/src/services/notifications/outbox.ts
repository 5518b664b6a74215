import type { JobsState } from '../../model/jobs-state.js';
import type { ReportMessage } from '../../model/commands/notification-commands.js';
import { FAIR_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { IncidentRecord, OutboxMessage } from '../../model/records/cluster/notification.js';

// All replicas must use the same values for these constants, or their states would diverge. So a change needs a new
// feature level (the cluster-wide version number that switches on new behaviour).
export const MAX_OUTBOX_MESSAGES = 5_000;
/** The most delivery attempts for one message. With back-off they span about ten hours. */
export const MAX_TRIES = 50;
const FIRST_WAIT_MS = 1_000;
const MAX_WAIT_MS = 15 * 60_000;

/** Adds one message to the outbox for each receiver of the incident's notification. */
export function post(state: JobsState, incident: IncidentRecord, phase: OutboxMessage['phase']): void {
  for (const to of state.notifications.get(incident.notification)?.spec.to ?? []) {
    if (state.outbox.size >= MAX_OUTBOX_MESSAGES) makeRoom(state);
    state.outbox.set({
      order: state.nextOrder(),
      to,
      phase,
      incident,
      failedTries: 0,
      error: '',
      nextTryMs: state.timeMs,
    });
  }
}

export function reportMessage({ outbox, timeMs }: JobsState, report: ReportMessage): void {
  const { order, error, isRefused, retryAfterMs = 0 } = report;
  const message = outbox.get(order);
  if (message === undefined) return;
  if (error === '') {
    outbox.delete(message);
    if (message.phase !== 'over') return;
    // The receiver has just been told that the incident is over. Delete any earlier messages to it about this incident
    // that are still undelivered. If one arrived now, the receiver would consider the incident open again, forever.
    for (const older of outbox.all())
      if (older.incident.order === message.incident.order && older.to === message.to) outbox.delete(older);
    return;
  }
  const failedTries = message.failedTries + 1;
  const backOffMs = Math.min(MAX_WAIT_MS, FIRST_WAIT_MS * 2 ** message.failedTries);
  const waitMs = Math.max(backOffMs, retryAfterMs);
  const isDead = isRefused || failedTries >= MAX_TRIES;
  outbox.set({ ...message, failedTries, error, nextTryMs: isDead ? undefined : timeMs + waitMs });
}

export function messagesOf({ outbox }: JobsState, name: string): readonly OutboxMessage[] {
  return outbox.all().filter(({ incident }) => incident.notification === name);
}

export function resend({ outbox, timeMs }: JobsState, message: OutboxMessage, to = message.to): void {
  outbox.set({ ...message, to, failedTries: 0, error: '', nextTryMs: timeMs });
}

function makeRoom({ outbox, notifications, featureLevel }: JobsState): void {
  const oldest = featureLevel >= FAIR_POOLS_LEVEL ? outbox.oldestOfLargestUser : outbox.oldest;
  if (oldest === undefined) return;
  outbox.delete(oldest);
  const owner = notifications.get(oldest.incident.notification);
  if (owner !== undefined) notifications.set({ ...owner, dropped: owner.dropped + 1 });
}
