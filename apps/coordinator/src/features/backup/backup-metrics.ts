import type { ExposedMetrics } from '@synod/observability';
import type { LocalBackupStatus } from './backup-manager.js';

/**
 * Registers the metrics about the cluster's latest backup. Every coordinator reports them, not only the one that made
 * the backup.
 */
export function addBackupMetrics(metrics: ExposedMetrics, backups: () => LocalBackupStatus | undefined): void {
  const addGauge = (name: string, help: string, read: (status: LocalBackupStatus) => number | undefined): void => {
    metrics.observed(name, help, [], () => {
      const status = backups();
      const value = status === undefined ? undefined : read(status);
      return value === undefined ? [] : [{ value }];
    });
  };
  addGauge(
    'synod_backup_last_success_timestamp_seconds',
    'Unix time of the newest backup; absent before the first',
    ({ last }) => (last === undefined ? undefined : last.madeAtMs / 1_000),
  );
  addGauge('synod_backup_last_duration_seconds', 'Duration of the newest backup; absent after a restart', ({ last }) =>
    last === undefined || last.durationMs === 0 ? undefined : last.durationMs / 1_000,
  );
  addGauge('synod_backup_last_size_bytes', 'Size of the newest backup', ({ last }) => last?.sizeBytes);
  addGauge(
    'synod_backup_failed',
    '1 if the last backup or copy on this coordinator failed, or a backup is overdue',
    (status) => (status.problem === '' ? 0 : 1),
  );
}
