import type { ExposedMetrics } from '@synod/observability';
import type { BackupKnowledge } from './backup-manager.js';

/** All members know of the same backup a moment after it was made. */
export function addBackupMetrics(metrics: ExposedMetrics, backups: () => BackupKnowledge | undefined): void {
  const single = (name: string, help: string, read: (known: BackupKnowledge) => number | undefined): void => {
    metrics.observed(name, help, [], () => {
      const known = backups();
      const value = known === undefined ? undefined : read(known);
      return value === undefined ? [] : [{ value }];
    });
  };
  single(
    'synod_backup_last_success_timestamp_seconds',
    'Unix time of the newest backup; absent before the first',
    ({ last }) => (last === undefined ? undefined : last.madeAtMs / 1_000),
  );
  single('synod_backup_last_duration_seconds', 'How long it took; absent after a restart', ({ last }) =>
    last === undefined || last.durationMs === 0 ? undefined : last.durationMs / 1_000,
  );
  single('synod_backup_last_size_bytes', 'Its size', ({ last }) => last?.sizeBytes);
  single(
    'synod_backup_failed',
    '1 while the last try of this coordinator has failed, or a backup is overdue',
    (known) => (known.problem === '' ? 0 : 1),
  );
}
