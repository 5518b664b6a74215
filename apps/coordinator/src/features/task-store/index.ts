import type { CancelTimer } from '@synod/base';
import { parseJobId } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import { followOutboundTls } from '@synod/rpc';
import { cacheRecords, describeRedis, openRedisTaskStore, parseRedisUrl } from '@synod/task-store';
import type { CachedTaskStore } from '@synod/task-store';
import type { Rpcs } from '../../api/rpc.js';
import type { FeatureHooks } from '../../kernel/feature-hooks.js';
import type { History } from '../../kernel/history/history.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { StoreStatus } from '../../kernel/store-status.js';
import { SharedHistory } from './shared-history.js';
import { RetainedJobs } from './retained-jobs.js';
import { recordLifetimes } from './record-lifetimes.js';
import { retentionEndMs } from './record-notes.js';
import { StoreCleaner } from './store-cleaner.js';
import { MAX_RECORD_BYTES } from './task-records.js';
import { TaskStoreFeed } from './task-store-feed.js';

export { ignoringStoreOutage } from './ignoring-store-outage.js';

export interface TaskStoreOptions {
  /** The URL of the Redis that stores finished jobs, or undefined if there is no task store. */
  readonly taskStore: string | undefined;
  readonly recordCache: string | undefined;
  /** How long finished jobs stay in the store, in milliseconds. Undefined for the history's default. */
  readonly historyFor: number | undefined;
}

/** Finds and lists finished jobs, in this coordinator's own history or in the external database (the task store). */
export interface FinishedJobs {
  readonly findJob: FindJob;
  /** The horizon is that of the coordinator's own history. The task store may have older jobs. */
  readonly history: Pick<History, 'list' | 'horizon' | 'timeSlices'>;
  /** Undefined without a task store. */
  readonly listStored?: SharedHistory['listStored'] | undefined;
  /** Removes jobs and their children from the task store. Rejects while that store is unreachable. */
  readonly deleteStored: (jobIds: readonly JobId[]) => Promise<void>;
}

/**
 * How often each coordinator reads from Redis, whether or not it leads. It then knows of a silent server before a
 * request needs it, and that request doesn't wait for the whole timeout.
 */
const PROBE_INTERVAL_MS = 2_000;

/**
 * Creates the feature that copies finished jobs into an external Redis. Lookups fall back to that Redis for jobs that
 * the coordinator's own history has dropped.
 */
export function taskStoreFeature(
  kernel: Kernel,
  options: TaskStoreOptions | undefined,
): FeatureHooks & { readonly rpcs: Pick<Rpcs, never>; readonly exports: FinishedJobs } {
  const { view, history, clock, timers, logger } = kernel;
  if (options?.taskStore === undefined)
    return { rpcs: {}, exports: { findJob: kernel.findJob, history, deleteStored: () => Promise.resolve() } };

  const { taskStore: url, recordCache, historyFor } = options;
  const lifetimes = recordLifetimes(view, historyFor);
  const keptForMs = () => lifetimes().longestMs;
  // Name the Redis data after the cluster id. That keeps the data of different clusters apart, even if a new cluster
  // reuses an old one's addresses.
  const name = kernel.identity.clusterId;
  const redis = openRedisTaskStore({
    url,
    followTls: followOutboundTls,
    name,
    keptForMs,
    maxRecordBytes: MAX_RECORD_BYTES,
  });
  const cached = recordCache === undefined ? undefined : cacheRecords(redis, { url: recordCache, name });
  const store = cached ?? redis;
  const retained = new RetainedJobs(view);
  const place = describeRedis(parseRedisUrl(url));
  const isDeleted = (job: JobRecord) => kernel.deletions.covers(job);
  const cleaner = new StoreCleaner({ store, view, isDeleted, lifetimes, clock, agingClock: clock.aging, timers });
  const feed = new TaskStoreFeed({
    store,
    place,
    history,
    retained,
    keptForMs,
    appliedSlot: () => view.appliedSlot,
    admit: (jobs) => cleaner.admit(jobs),
    component: kernel.component,
    clock,
    agingClock: clock.aging,
    timers,
    logger,
  });
  history.reader = feed;
  kernel.onApplied((applied) => {
    retained.applied(applied);
    if (applied.retired.length > 0 || !retained.isEmpty) feed.wake();
  });
  kernel.onReplaced(() => {
    retained.reset();
    feed.wake();
  });

  const isKept = async (job: JobRecord): Promise<boolean> => {
    if (isDeleted(job) || view.keptJobs.isRemoved(job)) return false;
    // A parent finishes after its children, so it is the last to expire. If it is gone, it has taken them along.
    if (job.part !== undefined) return (await findJob(job.part.parent)) !== undefined;
    return (retentionEndMs(job, view) ?? Infinity) > clock.aging.wallMs();
  };
  const shared = new SharedHistory({ own: history, store, isKept, logger });
  // Reading a deleted job would put its record into the cache again.
  const mayBeStored = (jobId: JobId) => parseJobId(jobId) !== undefined && !view.deletions.has(jobId);
  const findJob: FindJob = async (jobId) =>
    (await kernel.findJob(jobId)) ?? (mayBeStored(jobId) ? shared.find(jobId) : undefined);
  let cancelProbes: CancelTimer | undefined;
  return {
    rpcs: {},
    exports: {
      findJob,
      history: {
        list: shared.list.bind(shared),
        horizon: shared.horizon.bind(shared),
        timeSlices: history.timeSlices,
      },
      listStored: shared.listStored.bind(shared),
      deleteStored: (jobIds) => store.deleteRecords(jobIds),
    },
    leaderTasks: [feed, cleaner],
    status: () => ({ stores: [feed.status, cached && statusOfCache(cached)].filter((status) => status !== undefined) }),
    start: () => {
      // The leader's feed reports an outage.
      cancelProbes = timers.every(PROBE_INTERVAL_MS, () => void store.position().catch(() => undefined));
    },
    stop: () => {
      cancelProbes?.();
      return store.close();
    },
  };
}

function statusOfCache(cached: CachedTaskStore): StoreStatus {
  return { use: 'recordCache', place: cached.place, problem: cached.cacheProblem(), sinceMs: undefined };
}
