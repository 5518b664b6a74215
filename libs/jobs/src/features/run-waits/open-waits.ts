// Finds the days that unfinished runs still need, so that a coordinator can warn of a change that strands them. A run
// keeps its definition, so it may wait for a schedule that no schedule waits for any more.
import type { JobsState } from '../../model/jobs-state.js';
import { awaitedByTask, rangeOfWait } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { hasEnded } from '../../model/records/workflows/child-states.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { openDays } from '../../services/run-days/day-ranges.js';
import { outcomeOfWait } from '../../services/run-days/schedule-day.js';
import { isCancelledOrCleaningUp } from '../../model/records/jobs/phase.js';

/** A search looks at about this many runs, steps and days together. */
const MAX_EXAMINED = 50_000;

/** A `wait` step that waits now, that will wait once its turn comes, or whose day holds later steps back. */
export interface OpenWait {
  readonly runId: JobId;
  readonly spec: JobSpec;
  readonly step: string;
  readonly upstreamId: string;
  /** The awaited days that don't stand as succeeded, earliest first. Empty if the step only lacks its turn. */
  readonly dates: readonly string[];
}

export interface OpenWaits {
  readonly waits: readonly OpenWait[];
  /** True if there were too many runs to look at them all. */
  readonly isIncomplete: boolean;
}

/** Returns the open waits for any of these schedules. */
export function openWaits(state: JobsState, upstreamIds: ReadonlySet<string>): OpenWaits {
  const waits: OpenWait[] = [];
  let examined = 0;
  for (const run of unfinishedRuns(state, upstreamIds)) {
    examined += 1;
    if (examined > MAX_EXAMINED) return { waits, isIncomplete: true };
    if (isCancelledOrCleaningUp(run) || !upstreamsOf(run.spec).some((id) => upstreamIds.has(id))) continue;
    examined += stepsOf(run.spec).length;
    for (const wait of waitsOfRun(state, run, upstreamIds)) {
      waits.push(wait);
      examined += wait.dates.length;
      if (examined > MAX_EXAMINED) return { waits, isIncomplete: true };
    }
  }
  return { waits, isIncomplete: false };
}

/** Returns the days of a wait that hold up a run of `ownScheduleId`, earliest first. */
export function openDatesOfWait(state: JobsState, awaited: AwaitedRun, ownScheduleId: string | undefined): string[] {
  const { scheduleId } = awaited;
  const { firstDate, lastDate } = rangeOfWait(awaited);
  const dates = [...openDays(state, scheduleId, firstDate, lastDate)];
  return dates.filter((date) => outcomeOfWait(state, { scheduleId, date }, ownScheduleId) === undefined);
}

/** The present dependents come first and the largest backlogs last, so that a search which is cut short misses little. */
function* unfinishedRuns({ schedules, jobs }: JobsState, upstreamIds: ReadonlySet<string>): Generator<JobEntry> {
  const dependentIds = [...upstreamIds].flatMap((id) => schedules.dependentsOf(id));
  const bySize = [...schedules.scheduleIdsWithJobs()].sort(
    (left, right) => schedules.unfinishedCount(left) - schedules.unfinishedCount(right),
  );
  for (const scheduleId of new Set([...dependentIds, ...bySize])) {
    for (const list of [schedules.started(scheduleId), schedules.waiting(scheduleId)]) {
      for (const handle of list.ascending()) yield jobs.store.peek(handle);
    }
  }
}

function* waitsOfRun(state: JobsState, run: JobEntry, upstreamIds: ReadonlySet<string>): Generator<OpenWait> {
  const { jobId: runId, spec, parts, firing } = run;
  if (firing?.date === undefined) return;
  for (const [index, { name, job }] of stepsOf(spec).entries()) {
    const { task } = job;
    if (task.kind !== 'wait' || task.schedule === undefined || !upstreamIds.has(task.schedule)) continue;
    const isHolding = parts?.heldBack?.days.some(({ wait }) => wait === index);
    const isOver =
      parts !== undefined && (hasEnded(parts.states.get(index)) || parts.noteOf(index).signal !== undefined);
    if (isOver && !isHolding) continue;
    const dates = openDatesOfWait(state, awaitedByTask(task, firing.date), firing.scheduleId);
    yield { runId, spec, step: name, upstreamId: task.schedule, dates };
  }
}
