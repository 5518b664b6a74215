import type { Clock, Logger, Timers } from '@synod/base';
import type { ExposedMetrics } from '@synod/observability';
import type { BackupPlan } from '../features/backup/backup-options.js';
import { addNotificationMetrics, addScheduleMetrics, endedJobMetrics } from '../features/telemetry/job-metrics.js';
import { NotificationDispatcher } from '../features/notifications/notification-dispatcher.js';
import { AlertMonitor } from '../features/notifications/alert-monitor.js';
import type { NotifySettings } from '../features/notifications/notify-options.js';
import { sender } from '../features/notifications/send.js';
import type { NotificationModules } from '../features/notifications/notification-rpcs.js';
import { JobStats } from '../features/stats/job-stats.js';
import { endedJobs } from '../features/stats/job-times.js';
import { TraceExport } from '../features/telemetry/trace-export.js';
import { leading } from './agents.js';
import type { Durable } from '../kernel/storage/data-directory.js';
import type { Replication } from '../kernel/replica/replication.js';

export interface OutcomesModules {
  readonly durable: Pick<Durable, 'log' | 'history'>;
  readonly replication: Replication;
  readonly notify?: NotifySettings | undefined;
  readonly backupPlan?: BackupPlan | undefined;
  /** Of this coordinator's console; undefined without HTTP. */
  readonly ownUrl: () => string | undefined;
  readonly metrics: ExposedMetrics;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

export interface Outcomes extends Pick<NotificationModules, 'send' | 'consoleUrl' | 'canMail' | 'makesPlainBackups'> {
  readonly stats: JobStats;
  stop(): void;
}

/** All that tells what became of jobs: statistics, metrics, traces and notifications. */
export function buildOutcomes(modules: OutcomesModules): Outcomes {
  const { durable, replication, notify = {}, metrics, clock, timers, logger } = modules;
  const { state, host, board } = replication;
  const { view } = state;
  const { clusterId, nodeId: coordinatorId } = durable.log.identity;
  const send = sender(notify.smtp, () => clock.wallMs());
  const consoleUrl = () => notify.consoleUrl ?? modules.ownUrl();
  const shared = { clusterId, coordinatorId, view, clock: replication.stampClock, timers, logger };
  const courier = new NotificationDispatcher({
    ...shared,
    send,
    consoleUrl,
    propose: (command) => replication.propose(command, { sheddable: false }),
  });
  const lookout = new AlertMonitor({
    ...shared,
    peers: () => host.status()?.peers ?? [],
    propose: (command) => replication.propose(command, { sheddable: false, once: true }),
  });
  const traces = notify.otlpEndpoint === undefined ? undefined : new TraceExport(notify.otlpEndpoint, shared);
  const stats = new JobStats({ view, history: durable.history, clock, logger });
  const measure = endedJobMetrics(metrics);
  addScheduleMetrics(metrics, view, clock);
  addNotificationMetrics(metrics, view);

  let isStopped = false;
  const leadOrYield = leading(
    [courier, lookout, ...(traces ? [traces] : [])],
    () => !isStopped && host.serving && view.hold === undefined,
  );
  board.onChange(leadOrYield);
  state.onReplaced(() => stats.replaced());
  state.onApplied((applied) => {
    const ended = endedJobs(applied, view);
    stats.ended(ended);
    leadOrYield();
    if (!host.serving) return;
    measure(ended);
    traces?.ended(ended);
    lookout.applied(applied);
    courier.wake();
  });
  return {
    stats,
    send,
    consoleUrl,
    canMail: notify.smtp !== undefined,
    makesPlainBackups: modules.backupPlan?.passphrase === '',
    stop() {
      isStopped = true;
      leadOrYield();
    },
  };
}
