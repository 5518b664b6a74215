import type { NotificationCommand, SetNotification } from '../../model/commands/notification-commands.js';
import { messagesOf, reportMessage, resend } from './outbox.js';
import { notificationSpec } from '../../model/records/cluster/notification.js';
import type { NotificationRecord, NotificationSpec } from '../../model/records/cluster/notification.js';
import { reviewIncidents } from './alerts.js';
import type { ScheduleChange, StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';

/**
 * The most notification rules that a cluster may have. The number is limited because every finished job is matched
 * against all rules. All replicas must enforce the same limit, so changing it requires a new feature level.
 */
export const MAX_NOTIFICATIONS = 200;

export function applyNotificationCommand(state: JobsState, command: NotificationCommand): StoredReply {
  if (command.type === 'setNotification') return setNotification(state, command);
  if (command.type === 'reviewIncidents' || command.type === 'reportMessage') {
    if (command.type === 'reviewIncidents') reviewIncidents(state, command);
    else reportMessage(state, command);
    return { type: 'requestNoted' };
  }
  const { name } = command;
  const known = state.notifications.get(name);
  if (known === undefined) return { type: 'refused', refusal: { code: 'notificationUnknown', name } };
  return command.type === 'deleteNotification' ? deleteNotification(state, known) : redrive(state, name);
}

function setNotification(state: JobsState, command: SetNotification): StoredReply {
  const { name, notification } = command;
  const { notifications } = state;
  const known = notifications.get(name);
  if (known === undefined) {
    if (notifications.size >= MAX_NOTIFICATIONS)
      return { type: 'refused', refusal: { code: 'tooManyNotifications', limit: MAX_NOTIFICATIONS } };
    notifications.set({ order: state.nextOrder(), name, spec: notification, dropped: 0 });
    return changed('created');
  }
  if (isSameNotification(known, command)) return changed('unchanged');
  const spec = withKeptKey(known, command);
  notifications.set({ ...known, spec });
  // If this update replaces one receiver with another, assume that the user corrected the address. The new receiver
  // then gets the messages that could not be delivered to the old one.
  const gone = known.spec.to.filter((to) => !spec.to.includes(to));
  const come = spec.to.filter((to) => !known.spec.to.includes(to));
  for (const message of messagesOf(state, name).filter(({ to }) => gone.includes(to))) {
    const corrected = come[gone.indexOf(message.to)];
    if (corrected === undefined) state.outbox.delete(message);
    else resend(state, message, corrected);
  }
  return changed('updated');
}

/** Whether the command would leave the notification as it is. */
export function isSameNotification(known: NotificationRecord, command: SetNotification): boolean {
  return notificationSpec.equal(withKeptKey(known, command), known.spec);
}

function withKeptKey(known: NotificationRecord, { notification, keepsKey }: SetNotification): NotificationSpec {
  const { signingKey = '' } = known.spec;
  return keepsKey && signingKey !== '' ? { ...notification, signingKey } : notification;
}

function deleteNotification(state: JobsState, known: NotificationRecord): StoredReply {
  for (const message of messagesOf(state, known.name)) state.outbox.delete(message);
  for (const incident of state.incidents.all())
    if (incident.notification === known.name) state.incidents.delete(incident);
  state.notifications.delete(known);
  return changed('deleted');
}

function redrive(state: JobsState, name: string): StoredReply {
  const failed = messagesOf(state, name).filter(({ failedTries }) => failedTries > 0);
  for (const message of failed) resend(state, message);
  return { type: 'notificationRedriven', redriven: failed.length };
}

function changed(change: ScheduleChange): StoredReply {
  return { type: 'notificationChanged', change };
}
