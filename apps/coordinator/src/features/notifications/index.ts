import type { NotificationSpec } from '@synod/jobs';
import { callUnary } from '@synod/rpc';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Transport } from '../../kernel/transport/transport.js';
import { resetsTime } from '../../kernel/time/resets-time.js';
import type { Feature } from '../feature.js';
import type { ReadChildren } from '../workflows/index.js';
import { AlertMonitor } from './alert-monitor.js';
import { waitsOfSchedules } from './awaited-runs.js';
import { ComponentAlerts } from './component-alerts.js';
import { failedChildOf } from './failed-child.js';
import { NotificationDispatcher } from './notification-dispatcher.js';
import { addNotificationMetrics } from './notification-metrics.js';
import { notificationRpcs } from './notification-rpcs.js';
import type { NotifySettings } from './notify-options.js';
import { scheduleDays } from './run-text.js';
import { sender } from './send.js';
import { notificationWarnings } from './set-notification.js';
import { waitingItemsOf } from './waiting-items.js';

export { generatedSigningKey, offeredSigningKey, setNotificationCommand } from './set-notification.js';

/** Returns what will go wrong with a notification because of this coordinator's settings. */
export type NotificationWarnings = (spec: NotificationSpec) => string[];

export interface NotificationsOptions {
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
  readonly readChildren: ReadChildren;
  /** The memory of this coordinator's machine or container. */
  readonly memoryBytes: number;
  readonly transport: Pick<Transport, 'clusterClient'>;
  /** The mail server, or undefined if mail can't be sent. */
  readonly smtp: NotifySettings['smtp'];
  readonly proxy: NotifySettings['proxy'];
  /** Returns the URL of the web console, for links in notifications. Returns undefined if no console is served. */
  readonly consoleUrl: () => string | undefined;
  /**
   * True if scheduled backups are written without encryption. Secret notification URLs must not end up in such backups.
   */
  readonly makesPlainBackups: boolean;
}

/** How long another member may take to report its degraded components. */
const STATUS_DEADLINE_MS = 1_000;

/** Raises alerts, and sends them by mail, chat or webhook. */
export function notificationsFeature(
  kernel: Kernel,
  {
    propose,
    findJob,
    readChildren,
    memoryBytes,
    transport,
    smtp,
    proxy,
    consoleUrl,
    makesPlainBackups,
  }: NotificationsOptions,
) {
  const { view, reads, clock, stampClock, timers, logger, component } = kernel;
  const { clusterId, nodeId: coordinatorId } = kernel.identity;
  const wallMs = () => clock.wallMs();
  const send = sender({ smtp, proxy }, wallMs);
  const source = {
    clusterId,
    consoleUrl,
    findScheduleDay: scheduleDays(view),
    descriptionOfSchedule: (scheduleId: string) => view.schedule(scheduleId)?.spec.description,
    describeWaits: waitsOfSchedules(view, wallMs),
  };
  const dispatcher = new NotificationDispatcher({
    ...source,
    view,
    send,
    failedChild: (incident) => failedChildOf({ view, findJob, readChildren }, incident),
    waitingItems: (incident) => waitingItemsOf(findJob, incident),
    propose: kernel.propose,
    clock: stampClock,
    timers,
    logger,
    component,
  });
  const monitor = new AlertMonitor({
    coordinatorId,
    memoryBytes,
    backlog: () => view.backlog(kernel.memoryLimits.current),
    view,
    peers: () => kernel.replicaStatus()?.peers ?? [],
    propose: kernel.proposeAsLeader,
    clock: stampClock,
    timers,
    logger,
    component,
  });
  const componentAlerts = new ComponentAlerts({
    clusterId,
    coordinatorId,
    view,
    memberIds: () => kernel.members.members.map(({ id }) => id),
    degradedAt: async (id) => {
      if (id === coordinatorId) return kernel.status().degraded;
      const options = { deadlineMs: STATUS_DEADLINE_MS };
      const { member } = await callUnary(transport.clusterClient(id), 'getMemberStatus', { brief: true }, options);
      return member?.degraded ?? [];
    },
    propose: kernel.proposeAsLeader,
    send,
    component,
    clock,
    timers,
    logger,
  });
  kernel.onReplaced(() => {
    dispatcher.wake();
    monitor.reset();
  });
  kernel.onApplied((applied) => {
    if (!kernel.leadership.serving) return;
    if (resetsTime(applied)) monitor.reset();
    monitor.applied(applied);
    dispatcher.wake();
  });
  const canMail = smtp !== undefined;
  const warnings: NotificationWarnings = (spec) => notificationWarnings({ canMail, makesPlainBackups }, spec);
  return {
    exports: { warnings },
    rpcs: notificationRpcs({ ...source, view, reads, propose, send, canMail, makesPlainBackups, wallMs }),
    leaderTasks: [dispatcher, monitor, componentAlerts],
    metrics: (registry) => addNotificationMetrics(registry, view),
  } satisfies Feature;
}
