import { setImmediate as nextTurn } from 'node:timers/promises';
import { estimateShownJob, leadingPage, PAGE_MAX_BYTES, summaryOf } from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { isWorkflow, matchesFilter } from '@synod/jobs';
import type { JobRecord, PartState, ChildStates } from '@synod/jobs';
import type { JobsPage } from '../../kernel/history/list-jobs.js';
import type { CountLoaded } from '../../kernel/memory/read-memory.js';
import { JOB_STATES, ChildReader } from './child-reader.js';
import type { ChildReaderModules } from './child-reader.js';

/** The most children that are scanned for one page. A page may therefore be short even if more pages follow. */
const MAX_SCANNED = 2_000;
const SCANNED_PER_TURN = 100;

/**
 * Returns a page of a job's children, in index order. Skipped items are left out, because clients collect a step's
 * results from this list.
 */
export async function listChildren(
  modules: ChildReaderModules,
  parent: JobRecord,
  query: ListJobsQuery,
  countLoaded?: CountLoaded,
): Promise<JobsPage> {
  if (parent.parts === undefined) return { jobs: [], nextPageToken: '' };
  const reader = new ChildReader(modules, parent, parent.parts);
  const filter = { ...query.filter, parent: parent.jobId };
  const found: JobRecord[] = [];
  let bytes = 0;
  let scanned = 0;
  let next: number | undefined;
  const hasSteps = isWorkflow(parent.spec);
  const isListed = (state: PartState) =>
    (hasSteps || state !== 'skipped') &&
    (filter.states.length === 0 || JOB_STATES[state].some((it) => filter.states.includes(it)));
  for (const index of indexesIn(reader.states, isListed, Number(query.beforeJobId ?? 0))) {
    if (found.length === query.limit || bytes >= PAGE_MAX_BYTES || scanned === MAX_SCANNED) {
      next = index;
      break;
    }
    const job = await reader.at(index);
    if (matchesFilter(job, filter)) {
      const shown = query.summary ? summaryOf(job) : job;
      found.push(shown);
      const shownBytes = estimateShownJob(shown);
      bytes += shownBytes;
      await countLoaded?.(shownBytes);
    }
    scanned += 1;
    if (scanned % SCANNED_PER_TURN === 0) await nextTurn();
  }
  const jobs = leadingPage(found, estimateShownJob);
  return { jobs, nextPageToken: String(found[jobs.length]?.part?.index ?? next ?? '') };
}

function* indexesIn(states: ChildStates, isListed: (state: PartState) => boolean, first: number): Generator<number> {
  for (const { from, length, state } of states.runs()) {
    if (!isListed(state)) continue;
    for (let index = Math.max(from, first); index < from + length; index += 1) yield index;
  }
}
