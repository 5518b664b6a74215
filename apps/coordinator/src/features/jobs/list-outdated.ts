// Lists the outdated runs. The state names them, so the history is never searched, however full it is.
import { estimateShownJob, PAGE_MAX_BYTES, pageTokenToWire, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { estimateBytes, listOrder, matchesFilter, upstreamsOf } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord, JobsView, ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { maySeeSpec } from '../../api/access/caller.js';
import { notKeptOf } from '../../api/not-kept.js';
import type { Horizons, NotKept } from '../../api/not-kept.js';
import { withOutdated } from '../../api/shown-outdated.js';
import type { JobsPage } from '../../kernel/history/list-jobs.js';
import type { CountLoaded } from '../../kernel/memory/read-memory.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { TimeSlices } from '../../kernel/time-slices.js';

export interface OutdatedListModules {
  readonly view: JobsView;
  readonly findJob: FindJob;
  readonly history: Horizons & { readonly timeSlices: Pick<TimeSlices, 'run'> };
  readonly wallMs: () => number;
}

/** The most records that are read for one page. */
const MAX_READ_RUNS = 2_000;
const SCHEDULES_PER_PAGE = 100;
const MAX_NAMED_SCHEDULES = 3;

interface NamedRun {
  readonly jobId: JobId;
  readonly scheduleId: string;
  readonly date: string;
}

/** Returns a page of the outdated runs that no later run has replaced. */
export async function listOutdated(
  modules: OutdatedListModules,
  { filter, limit, beforeJobId, summary }: ListJobsQuery,
  call: CallContext,
  countLoaded: CountLoaded,
): Promise<JobsPage & { readonly notKept: NotKept | undefined }> {
  const order = listOrder(filter);
  const named = (await namedRuns(modules, filter, call))
    .filter(({ jobId }) => beforeJobId === undefined || order(beforeJobId, jobId) < 0)
    .sort((left, right) => order(left.jobId, right.jobId));
  const jobs: JobRecord[] = [];
  const gone: NamedRun[] = [];
  let bytes = 0;
  let hasRoom = true;
  let readCount = 0;
  for (const run of named.slice(0, MAX_READ_RUNS)) {
    const job = await modules.findJob(run.jobId);
    if (job === undefined) gone.push(run);
    if (job !== undefined && matchesFilter(job, filter) && maySeeSpec(call, job.spec)) {
      const whole = await modules.history.timeSlices.run(() => withOutdated(modules.view, call, job));
      const shown = summary ? summaryOf(whole) : whole;
      bytes += estimateShownJob(shown);
      if (bytes > PAGE_MAX_BYTES && jobs.length > 0) break;
      jobs.push(shown);
      hasRoom = await countLoaded(estimateBytes(shown));
    }
    readCount += 1;
    if (!hasRoom || jobs.length === limit) break;
  }
  const lastRead = readCount < named.length ? named[readCount - 1]?.jobId : undefined;
  return { jobs, nextPageToken: pageTokenToWire(lastRead), notKept: describeGone(modules, gone, call) };
}

async function namedRuns(modules: OutdatedListModules, filter: JobFilter, call: CallContext): Promise<NamedRun[]> {
  const runs = new Map<JobId, NamedRun>();
  for await (const schedule of selectedSchedules(modules, filter)) {
    if (!maySeeSpec(call, schedule.spec.job)) continue;
    // The unfinished runs come first, so that a run which succeeds meanwhile is found at least once.
    for (const run of await unfinishedRuns(modules, schedule)) runs.set(run.jobId, run);
    for (const run of await succeededRuns(modules, schedule, filter.date)) runs.set(run.jobId, run);
  }
  return [...runs.values()];
}

async function* selectedSchedules(
  { view, history }: OutdatedListModules,
  { schedule }: JobFilter,
): AsyncGenerator<ScheduleRecord> {
  if (schedule) {
    const record = view.schedule(schedule);
    if (record !== undefined) yield record;
    return;
  }
  const pageAfter = (scheduleId = '') =>
    history.timeSlices.run(() => view.listSchedules(scheduleId, SCHEDULES_PER_PAGE));
  for (let page = await pageAfter(); page.length > 0; page = await pageAfter(page.at(-1)?.scheduleId)) yield* page;
}

async function unfinishedRuns(
  { view, history }: OutdatedListModules,
  { scheduleId, spec }: ScheduleRecord,
): Promise<NamedRun[]> {
  if (upstreamsOf(spec.job).length === 0) return [];
  const runs: NamedRun[] = [];
  const { active, waiting, withoutTurn = [] } = view.scheduleJobs(scheduleId, Infinity);
  for (const jobId of [...active, ...waiting, ...withoutTurn]) {
    await history.timeSlices.run(() => {
      const job = view.job(jobId);
      if (job && view.outdatedRun(job)?.replaced === false)
        runs.push({ jobId, scheduleId, date: job.firing?.date ?? '' });
    });
  }
  return runs;
}

async function succeededRuns(
  { view, history }: OutdatedListModules,
  { scheduleId }: ScheduleRecord,
  onDate: string | undefined,
): Promise<NamedRun[]> {
  const runs: NamedRun[] = [];
  for (const date of onDate === undefined ? view.datesWithRuns(scheduleId) : [onDate]) {
    const found = await history.timeSlices.run(() => view.outdatedRuns(scheduleId, date, date));
    for (const { jobId, outdated } of found) if (!outdated.replaced) runs.push({ jobId, scheduleId, date });
  }
  return runs;
}

/** Names the days of the outdated runs whose records are gone, because they still need a repair. */
function describeGone({ history, wallMs }: OutdatedListModules, gone: readonly NamedRun[], call: CallContext) {
  const scheduleIds = [...new Set(gone.map(({ scheduleId }) => scheduleId))].sort();
  const [schedule] = scheduleIds;
  if (schedule === undefined) return undefined;
  const commands = scheduleIds.slice(0, MAX_NAMED_SCHEDULES).map((id) => {
    const dates = gone.flatMap(({ scheduleId, date }) => (scheduleId === id ? [date] : [])).sort();
    return `synod schedule days ${id} --from ${dates[0]} --through ${dates.at(-1)}`;
  });
  const others = scheduleIds.length - commands.length;
  const where = commands.join('; ') + (others > 0 ? `; and likewise for ${others} more` : '');
  const dropped = notKeptOf(history, { schedule }, call) ?? {
    beforeMs: wallMs(),
    setting: '',
    reason: 'they were deleted',
  };
  return { ...dropped, reason: `${dropped.reason}. Outdated runs are among them, see: ${where}` };
}
