import { added, count, flag, integer, only, optional, text, texts } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { since } from '../../record-declarations/since.js';
import { applyTerms } from '../records/cluster/definition.js';
import { notificationSpec } from '../records/cluster/notification.js';

const setNotification = record({
  type: only('setNotification'),
  name: text,
  notification: notificationSpec,
  /**
   * True if the user did not choose a key for signing the webhook messages. An update of an existing notification then
   * keeps its current key.
   */
  keepsKey: flag,
  apply: optional(applyTerms),
});
export type SetNotification = ValueOf<typeof setNotification>;

const deleteNotification = record({ type: only('deleteNotification'), name: text, apply: optional(applyTerms) });
const redriveNotification = record({ type: only('redriveNotification'), name: text });

const reviewIncidents = record({
  type: only('reviewIncidents'),
  late: list(record({ scheduleId: text, revision: count, nominalMs: integer })),
  membersAway: texts,
  membersBack: texts,
  membersRemoved: texts,
  /** Raises the alert about the backlog, or clears it if there are no warnings. */
  backlog: added(since(12, record({ warnings: texts }))),
  /**
   * Raises and clears the alerts about degraded components. An id is a member's id and a component's name, such as
   * `c2/history`.
   */
  components: added(since(13, record({ degraded: list(record({ id: text, reason: text })), recovered: texts }))),
  /** Raises the alert about cluster time, or clears it if there are no warnings. */
  clock: added(since(14, record({ warnings: texts })), 'clock'),
});
/**
 * A log command in which the leader reports late schedules and absent coordinators, which the state machine can't
 * detect itself. Applying the command also creates the summary notifications that are due, and marks the problems
 * (incidents) that have ended as closed.
 */
export type ReviewIncidents = ValueOf<typeof reviewIncidents>;

const reportMessage = record({
  type: only('reportMessage'),
  order: count,
  /** The delivery error, or empty if the message was delivered. */
  error: text,
  /** True if the receiver rejected the message permanently, so that retrying is pointless. */
  isRefused: flag,
  /** The shortest wait before the next try, if the receiver asked for one. */
  retryAfterMs: added(since(10, count)),
});
export type ReportMessage = ValueOf<typeof reportMessage>;

export const NOTIFICATION_COMMANDS = {
  setNotification: since(8, setNotification),
  deleteNotification: since(8, deleteNotification),
  redriveNotification: since(8, redriveNotification),
  reviewIncidents: since(8, reviewIncidents),
  reportMessage: since(8, reportMessage),
};
export type NotificationCommand = ValueOf<(typeof NOTIFICATION_COMMANDS)[keyof typeof NOTIFICATION_COMMANDS]>;

export function isNotificationCommand(command: { readonly type: string }): command is NotificationCommand {
  return Object.hasOwn(NOTIFICATION_COMMANDS, command.type);
}
