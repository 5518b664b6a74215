// Users see a prefetched job that waits for a slot as `ready`, although the state has it as `assigned`. Its record keeps
// the assigned attempt, because its handler may read it before the cluster knows that it has started.
import type { QueueKeysView } from '../features/queues/queue-keys-view.js';
import type { JobFilter } from '../model/records/jobs/job-filter.js';
import type { JobId, JobRecord, JobState } from '../model/records/jobs/job.js';
import type { QueueRecord } from '../model/records/queues/queue.js';
import { ChildStates } from '../model/records/workflows/child-states.js';
import type { FoundJobs } from '../model/tables/jobs/job-index.js';
import type { JobCounts } from '../model/tables/queues/key-loads.js';
import { MAX_LISTED_PRIORITIES } from '../model/tables/queues/priority-counts.js';
import type { JobsView } from './state-machine-port.js';
import type { QueueSlotWaits } from '../services/placement/slot-waits.js';

type View = Pick<JobsView, 'prefetching'>;

/** Returns a view for answering users. Don't plan with it, and don't pass it to this function again. */
export function shownView(view: JobsView): JobsView {
  const overrides: Partial<JobsView> = {
    job: (jobId) => shownJob(view, view.job(jobId)),
    liveChild: (parent, index) => shownJob(view, view.liveChild(parent, index)),
    findJobs: (...query) => findShownJobs(view, ...query),
    listJobs(filter, beforeJobId, limit) {
      const { jobs } = findShownJobs(view, filter, beforeJobId, limit + view.counts().assigned, Infinity);
      return jobs.slice(0, limit);
    },
    counts: () => withMoreReady(view.counts(), view.prefetching.slotWaits().count),
    childCounts: () => withMoreReady(view.childCounts(), view.prefetching.slotWaits().childCount),
    queue(queue) {
      const record = view.queue(queue);
      return record && shownQueue(view, record);
    },
    queues: () => view.queues().map((record) => shownQueue(view, record)),
    queueKeys: shownKeys(view),
    oldestReady: (queue) => oldestShownReady(view, queue),
  };
  return Object.assign(Object.create(view) as JobsView, overrides);
}

/** Returns a job that was just read from the state or the history as users see it. */
export function shownJob<Job extends JobRecord | undefined>(view: View, job: Job): Job {
  if (job?.state === 'assigned') return view.prefetching.slotWait(job.jobId) ? { ...job, state: 'ready' } : job;
  if (job?.state !== 'running' || job.parts === undefined) return job;
  const indexes = view.prefetching.slotWaits().indexesByParent.get(job.jobId);
  if (indexes === undefined) return job;
  const states = new ChildStates(job.parts.size, job.parts.states);
  for (const index of indexes) states.set(index, 'ready');
  return { ...job, parts: { ...job.parts, states: states.write() } };
}

/** A page may be short although more pages follow. */
function findShownJobs(
  view: JobsView,
  filter: JobFilter,
  beforeJobId: JobId | undefined,
  limit: number,
  maxScanned: number,
): FoundJobs {
  if (view.prefetching.slotWaits().count === 0) return view.findJobs(filter, beforeJobId, limit, maxScanned);
  const { states } = filter;
  const widened: JobFilter = states.includes('ready') ? { ...filter, states: [...states, 'assigned'] } : filter;
  const { jobs, next } = view.findJobs(widened, beforeJobId, limit, maxScanned);
  const shown = jobs.map((job) => shownJob(view, job));
  return { jobs: states.length === 0 ? shown : shown.filter(({ state }) => states.includes(state)), next };
}

function withMoreReady(counts: Readonly<Record<JobState, number>>, count: number): Readonly<Record<JobState, number>> {
  return { ...counts, ready: counts.ready + count, assigned: counts.assigned - count };
}

function shownQueue(view: View, record: QueueRecord): QueueRecord {
  const waits = view.prefetching.slotWaits().byQueue.get(record.queue);
  if (waits === undefined) return record;
  return withPriorities({ ...record, counts: withMoreReady(record.counts, waits.count) }, waits);
}

/** Only a queue that counts its running jobs by key has counted a key's prefetched jobs, as running. */
function shownKeys(view: JobsView): QueueKeysView {
  const shown = <Counts extends JobCounts>(counts: Counts, queue: string, limitKey: string | undefined): Counts => {
    const waiting = view.prefetching.slotWaits().byQueue.get(queue)?.byKey.get(limitKey) ?? 0;
    return { ...counts, ready: counts.ready + waiting, running: counts.running - waiting };
  };
  return {
    ...view.queueKeys,
    withoutKey: (queue) => shown(view.queueKeys.withoutKey(queue), queue, undefined),
    load(queue, limitKey) {
      const load = view.queueKeys.load(queue, limitKey);
      return view.queueKeys.counted(queue) === 'readyAndRunning' ? shown(load, queue, limitKey) : load;
    },
  };
}

function withPriorities(record: QueueRecord, { byPriority }: QueueSlotWaits): QueueRecord {
  if (byPriority.size === 0) return record;
  const { readyByPriority: listed, ...shown } = record;
  const readyByPriority = { ...listed };
  let readyWithPriority = record.readyWithPriority ?? 0;
  for (const [priority, count] of byPriority) {
    readyByPriority[priority] = (readyByPriority[priority] ?? 0) + count;
    readyWithPriority += count;
  }
  const wasComplete = listed !== undefined || record.readyWithPriority === undefined;
  const isListed = wasComplete && Object.keys(readyByPriority).length <= MAX_LISTED_PRIORITIES;
  return { ...shown, readyWithPriority, ...(isListed && { readyByPriority }) };
}

function oldestShownReady(view: JobsView, queue: string): JobRecord | undefined {
  const ready = view.oldestReady(queue);
  const prefetchedId = view.prefetching.slotWaits().byQueue.get(queue)?.oldestJobId;
  if (prefetchedId === undefined || (ready !== undefined && ready.jobId < prefetchedId)) return ready;
  return shownJob(view, view.job(prefetchedId));
}
