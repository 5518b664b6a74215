import type { ScheduleFilter } from '@synod/contracts';
import { stepsOf } from '@synod/jobs';
import type { JobSpec, JobsView, ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { maySeeSpec } from '../../api/access/caller.js';
import { runInSlices } from '../../kernel/slices.js';
import type { SlicedWork } from '../../kernel/slices.js';

type View = Pick<JobsView, 'listSchedules' | 'schedule' | 'schedulesWithPrefix'>;

interface FoundSchedules {
  readonly records: readonly ScheduleRecord[];
  /** How many schedules match, wherever the page starts. Undefined without a filter. */
  readonly total?: number;
}

/** Checking one schedule or step is this share of a slice's unit of work. */
const UNITS_PER_CHECK = 0.02;

/** Returns up to `limit` schedules after `afterId`, sorted by id. Without a filter, it includes hidden schedules. */
export async function findSchedules(
  view: View,
  filter: ScheduleFilter | undefined,
  afterId: string,
  limit: number,
  call: CallContext,
): Promise<FoundSchedules> {
  if (filter === undefined) return { records: view.listSchedules(afterId, limit) };
  const ids = await runInSlices(matchingIds(view, filter, call));
  const records: ScheduleRecord[] = [];
  for (const id of ids) {
    if (records.length === limit) break;
    // The schedule may have been deleted between two slices.
    const record = id > afterId ? view.schedule(id) : undefined;
    if (record !== undefined) records.push(record);
  }
  return { records, total: ids.length };
}

function* matchingIds(view: View, filter: ScheduleFilter, call: CallContext): SlicedWork<string[]> {
  const ids: string[] = [];
  for (const { scheduleId, job } of view.schedulesWithPrefix(filter.prefix ?? '')) {
    if (matchesJob(job, filter) && maySeeSpec(call, job)) ids.push(scheduleId);
    yield UNITS_PER_CHECK * (1 + stepsOf(job).length);
  }
  return ids;
}

function matchesJob(job: JobSpec, { queue, handler }: ScheduleFilter): boolean {
  if (queue !== undefined && job.queue !== queue) return false;
  return handler === undefined || (job.task.kind === 'handler' && job.task.handler === handler);
}
