import type { SetSchedule } from '../../model/commands/commands.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';

/** Returns the job of a schedule, or undefined if there is no such schedule. */
type JobOfSchedule = (scheduleId: string) => JobSpec | undefined;

/** The most schedules that a refusal names. */
export const MAX_NAMED_SCHEDULES = 20;

/**
 * Returns why `job` can't be the job of the schedule `scheduleId`: it waits for a schedule that doesn't exist, or for
 * itself. Only its own earlier days are allowed, because only for those is there a first run that needn't wait.
 * The search for a cycle visits all indirect upstreams, so a caller that can rule one out passes `mayCloseCycle: false`.
 */
export function brokenUpstream(
  scheduleId: string,
  job: JobSpec,
  jobOf: JobOfSchedule,
  { mayCloseCycle = true } = {},
): CommandRefusal | undefined {
  if (upstreamsOf(job).length === 0) return undefined;
  const others = upstreamsOf(job).filter((id) => id !== scheduleId);
  const upstreamId = others.find((id) => jobOf(id) === undefined);
  if (upstreamId !== undefined) return { code: 'upstreamUnknown', scheduleId, upstreamId };
  if (waitsForOwnDay(scheduleId, job)) return { code: 'upstreamCycle', scheduleIds: [scheduleId], count: 1 };
  const cycle = mayCloseCycle ? cycleThrough(scheduleId, others, jobOf) : undefined;
  return cycle && { code: 'upstreamCycle', scheduleIds: cycle.slice(0, MAX_NAMED_SCHEDULES), count: cycle.length };
}

/**
 * Whether `job` gives a stored schedule a further upstream. No other change can close a cycle, because the stored
 * schedules have none, and none of them waits for a schedule that doesn't exist.
 */
export function addsUpstream(stored: JobSpec | undefined, job: JobSpec): boolean {
  if (stored === undefined) return false;
  const known = new Set(upstreamsOf(stored));
  return upstreamsOf(job).some((id) => !known.has(id));
}

/** Returns why a schedule with these dependents can't be deleted, or undefined if it can. */
export function upstreamInUse(scheduleId: string, dependentIds: readonly string[]): CommandRefusal | undefined {
  const others = dependentIds.filter((id) => id !== scheduleId);
  if (others.length === 0) return undefined;
  return {
    code: 'upstreamInUse',
    scheduleId,
    dependentIds: others.slice(0, MAX_NAMED_SCHEDULES),
    count: others.length,
  };
}

/** Returns a refusal if another edit has overtaken the coordinator's check that steps can wait for the awaited schedules. */
export function changedWaits(
  { schedules }: JobsState,
  { scheduleId, judged }: SetSchedule,
): CommandRefusal | undefined {
  if (judged === undefined) return undefined;
  const hasChanged =
    judged.upstreams.some((upstream) => schedules.get(upstream.scheduleId)?.revision !== upstream.revision) ||
    (judged.isUnfit && schedules.dependentsOf(scheduleId).some((id) => id !== scheduleId));
  return hasChanged ? { code: 'waitsChanged', scheduleId } : undefined;
}

function waitsForOwnDay(scheduleId: string, job: JobSpec): boolean {
  return stepsOf(job).some(
    ({ job: { task } }) => task.kind === 'wait' && task.schedule === scheduleId && (task.daysBefore ?? 0) === 0,
  );
}

/** Returns a shortest cycle, starting at `scheduleId`. Each of its schedules waits for the next, and the last for the first. */
function cycleThrough(scheduleId: string, upstreamIds: readonly string[], jobOf: JobOfSchedule): string[] | undefined {
  // Maps each schedule that is reached to the one that waits for it. The loop also visits the entries that it adds.
  const reachedFrom = new Map(upstreamIds.map((id) => [id, scheduleId]));
  for (const id of reachedFrom.keys()) {
    const job = jobOf(id);
    for (const next of job === undefined ? [] : upstreamsOf(job)) {
      if (next === scheduleId) return pathTo(id, reachedFrom);
      if (!reachedFrom.has(next)) reachedFrom.set(next, id);
    }
  }
  return undefined;
}

function pathTo(lastId: string, reachedFrom: ReadonlyMap<string, string>): string[] {
  const path: string[] = [];
  for (let id: string | undefined = lastId; id !== undefined; id = reachedFrom.get(id)) path.push(id);
  return path.reverse();
}
