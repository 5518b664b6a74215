import { setImmediate as nextTurn } from 'node:timers/promises';
import { estimateShownJob, leadingPage, pageTokenToWire, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { inputsOf } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord, JobSpec, JobsView, RunInputs } from '@synod/jobs';
import type { History } from '../../kernel/history/history.js';
import type { JobsPage } from '../../kernel/history/list-jobs.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { isChildName, leadingJobId, matchingItems, withDisplayNames } from '../workflows/index.js';

// Only the outermost job of a run stores what the run is for. These functions look that up for steps and array tasks.
// A nested workflow stores its own parameters, which its steps have in place of those of the run.

export interface RunLookupModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly ownHistory: Pick<History, 'find'>;
}

type MaySee = (spec: JobSpec) => boolean;

/** What the child jobs of one parent are for. */
interface ParentInputs {
  readonly times: Omit<RunInputs, 'params' | 'webhook'>;
  readonly params: RunInputs['params'];
  readonly showsParams: boolean;
}

/** The most parents whose dates one search remembers. */
const MAX_REMEMBERED_DATES = 10_000;

/** Returns a filter that also matches child jobs by what their parents store: dates and items. Use it for one search. */
export function matchingChildren(modules: RunLookupModules, filter: JobFilter, maySee: MaySee): JobFilter {
  return matchingItems(matchingChildDates(modules, filter), (jobId) => ownJob(modules, jobId), maySee);
}

/** Returns a filter whose `date` also matches the child jobs of the runs for that day. */
function matchingChildDates(modules: RunLookupModules, filter: JobFilter): JobFilter {
  if (filter.date === undefined) return filter;
  const dates = new Map<JobId, string | undefined>();
  const findParent = (jobId: JobId) => ownJob(modules, jobId);
  const dateOfParent = (jobId: JobId): string | undefined => {
    if (!dates.has(jobId)) {
      if (dates.size === MAX_REMEMBERED_DATES) dates.clear();
      const parent = findParent(jobId);
      dates.set(jobId, parent && inputsOf(parent, findParent)?.date);
    }
    return dates.get(jobId);
  };
  return { ...filter, dateOfParent };
}

/** Adds to a child job the inputs of its run, for display. Any other job is returned as it is. */
export async function withRunInputs(job: JobRecord, findJob: FindJob, maySee: MaySee): Promise<JobRecord> {
  return job.part === undefined ? job : showing(job, await shownInputs(job.part.parent, findJob, maySee));
}

/** Adds to the child jobs of a page the inputs of their runs. The page ends earlier if it has become too large. */
export async function pageWithRunInputs(
  modules: RunLookupModules,
  page: JobsPage,
  { filter, summary }: Pick<ListJobsQuery, 'filter' | 'summary'>,
  maySee: MaySee,
): Promise<JobsPage> {
  if (page.jobs.every(({ part }) => part === undefined)) return page;
  // A parent's record may be large, so each gets a turn of its own.
  const findJob: FindJob = async (jobId) => ownJob(modules, await nextTurn(jobId));
  const inputsByParent = new Map<JobId, ParentInputs | undefined>();
  const all: JobRecord[] = [];
  for (const job of await withDisplayNames(page.jobs, findJob, maySee)) {
    const parentId = job.part?.parent;
    if (parentId !== undefined && !inputsByParent.has(parentId)) {
      inputsByParent.set(parentId, await shownInputs(parentId, findJob, maySee));
    }
    const shown = parentId === undefined ? job : showing(job, inputsByParent.get(parentId));
    all.push(summary ? summaryOf(shown) : shown);
  }
  const jobs = leadingPage(all, estimateShownJob);
  const leftOut = all[jobs.length];
  if (leftOut === undefined) return { jobs, nextPageToken: page.nextPageToken };
  const isInIndexOrder = filter.parent !== undefined;
  return { jobs, nextPageToken: isInIndexOrder ? String(leftOut.part?.index) : pageTokenToWire(jobs.at(-1)?.jobId) };
}

/** A token may cover the queue of a step but not its whole workflow. Its holder doesn't get the parameters. */
async function shownInputs(parentId: JobId, findJob: FindJob, maySee: MaySee): Promise<ParentInputs | undefined> {
  const parent = await findJob(leadingJobId(parentId));
  if (parent === undefined) return undefined;
  const { webhook: _, params, ...times } = inputsOf(parent) ?? {};
  const outer =
    parent.part === undefined
      ? { times, params, showsParams: maySee(parent.spec) }
      : await shownInputs(parent.part.parent, findJob, maySee);
  // A parent without a job is a nested workflow, which gets its parameters only at its turn.
  return outer && { ...outer, params: isChildName(parentId) ? undefined : paramsOf(parent, outer) };
}

function paramsOf({ spec: { task, inputs } }: JobRecord, outer: ParentInputs): RunInputs['params'] {
  return task.kind === 'workflow' ? inputs?.params : outer.params;
}

function showing(child: JobRecord, outer: ParentInputs | undefined): JobRecord {
  if (outer === undefined) return child;
  const params = outer.showsParams ? paramsOf(child, outer) : undefined;
  return { ...child, spec: { ...child.spec, inputs: { ...outer.times, ...(params && { params }) } } };
}

function ownJob({ view, ownHistory }: RunLookupModules, jobId: JobId): JobRecord | undefined {
  return view.job(jobId) ?? ownHistory.find(jobId);
}
