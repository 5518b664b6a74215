import type { BackfillKey, JobsView } from '@synod/jobs';
import { CommandRefusedError } from '@synod/contracts';
import type { PlannedSchedule } from './repair-plan.js';

/**
 * Throws unless the cluster has room for the idempotency keys of all new runs. A backfill may take several commands, and
 * would otherwise be refused halfway.
 */
export function requireRoomForKeys(
  view: Pick<JobsView, 'idempotencyKeys'>,
  key: BackfillKey | undefined,
  schedules: readonly PlannedSchedule[],
): void {
  if (key === undefined) return;
  const newRuns = schedules.flatMap(({ runs }) =>
    runs.filter(({ jobId, isDayOff }) => jobId === undefined && !isDayOff),
  );
  for (const { record } of schedules) {
    const refusal = view.idempotencyKeys.refusalOfBackfill(key, record.spec.job.queue, newRuns.length);
    if (refusal !== undefined) throw new CommandRefusedError(refusal);
  }
}
