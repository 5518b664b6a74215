import type { ScheduleSpec } from '../../model/records/schedules/schedule.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';

/**
 * The seed of the hash from which a scheduled run's jitter is computed. All coordinators must compute the same jitter,
 * so never change it.
 */
const JITTER_KIND = 102;

/**
 * Returns when a run starts: its scheduled time plus jitter. The jitter is a hash of the schedule id and the scheduled
 * time, so every coordinator computes the same value, also after a change of leader. Runs stay in the order of their
 * scheduled times, so a run may have to wait for the previous one.
 */
export function firingTimeMs(
  scheduleId: string,
  { jitterMs }: Pick<ScheduleSpec, 'jitterMs'>,
  nominalMs: number,
): number {
  if (jitterMs === 0) return nominalMs;
  const { a } = new HashLanes().begin(JITTER_KIND).text(scheduleId).integer(nominalMs).finish();
  return nominalMs + ((a >>> 0) % (jitterMs + 1));
}
