import { wholeDayNotice } from '@synod/contracts';
import { stepsOf } from '@synod/jobs';
import type { JobsView, ScheduleSpec, SetSchedule } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { SlicedWork } from '../../../kernel/slices.js';
import { frequencyOf } from '../day-times.js';
import { mayReadSchedule } from '../hidden-schedules.js';

const MAX_WARNINGS = 5;

/**
 * Warns of the waits of this schedule, and of those for it, in which one frequent schedule waits for the same day of
 * another. Its author probably expects each hour to wait for the same hour.
 */
export function* wholeDayWarnings(
  view: JobsView,
  { scheduleId, spec }: SetSchedule,
  call: CallContext,
): SlicedWork<string[]> {
  const specOf = (id: string) => (id === scheduleId ? spec : view.schedule(id)?.spec);
  if (!isFrequent(spec)) return [];
  const warnings: string[] = [];
  for (const id of new Set([scheduleId, ...view.dependentsOf(scheduleId)])) {
    yield 1;
    const own = specOf(id);
    if (!isFrequent(own) || (id !== scheduleId && !mayReadSchedule(view, call, id))) continue;
    for (const { name, job } of stepsOf(own.job)) {
      yield 1;
      const { task } = job;
      if (task.kind !== 'wait' || task.schedule === undefined || task.daysBefore) continue;
      if (![id, task.schedule].includes(scheduleId) || !isFrequent(specOf(task.schedule))) continue;
      warnings.push(`step ${name} of the schedule ${id} ${wholeDayNotice(task.schedule)}`);
      if (warnings.length === MAX_WARNINGS) return warnings;
    }
  }
  return warnings;
}

function isFrequent(spec: ScheduleSpec | undefined): spec is ScheduleSpec {
  return spec !== undefined && frequencyOf(spec) !== 'daily';
}
