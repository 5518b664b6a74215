import type { Clock, Logger, Timers } from '@synod/base';
import type { NodeStore } from '@synod/discovery';
import { parseJobId } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import { cacheRecords, describeRedis, openRedisTaskStore, parseRedisUrl } from '@synod/task-store';
import type { CachedTaskStore } from '@synod/task-store';
import type { History } from '../../kernel/history/history.js';
import { SharedHistory } from './shared-history.js';
import { StayingJobs } from './staying-jobs.js';
import type { StoreStatus } from '../../kernel/store-status.js';
import { TaskStoreFeed } from './task-store-feed.js';
import type { Durable } from '../../kernel/storage/data-directory.js';
import { outsideNodeStores, statusOfNodeStore } from '../discovery/node-stores.js';
import type { DiscoverySettings } from '../discovery/node-stores.js';
import type { Replication } from '../../kernel/replica/replication.js';

export interface OutsideStoresOptions {
  readonly taskStore: string | undefined;
  readonly recordCache: string | undefined;
  /** How long finished jobs stay there. */
  readonly historyFor: number;
}

export interface OutsideStoresModules {
  /** Undefined: no store of finished jobs. */
  readonly outside?: OutsideStoresOptions | undefined;
  readonly consul: DiscoverySettings;
  /** As this coordinator and the others know it. */
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
  readonly durable: Pick<Durable, 'log' | 'history'>;
  readonly replication: Pick<Replication, 'state' | 'board'>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Stores that others run, as far as the options name any. */
export interface OutsideStores {
  /** Where this coordinator makes itself known besides the group's own log. */
  readonly nodeStores: readonly NodeStore[];
  /** In the cluster or in a store. */
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
  /** Finished jobs: this coordinator's own, and those of a store. */
  readonly finished: Pick<History, 'list'>;
  readonly status: () => readonly StoreStatus[];
  /** Of finished jobs; node stores are closed by whoever joined them. */
  readonly stop: () => Promise<void>;
}

/** A record as JSON, at the very most: 16 attempts with their results and outputs. */
const MAX_RECORD_BYTES = 64 * 2 ** 20;

export function buildOutsideStores(modules: OutsideStoresModules): OutsideStores {
  const { outside, durable, findJob } = modules;
  const nodeStores = outsideNodeStores(modules.consul, modules);
  const jobs = outside?.taskStore === undefined ? undefined : buildTaskStore(modules, outside.taskStore, outside);
  return {
    nodeStores: nodeStores.map(({ store }) => store),
    findJob: async (jobId) => (await findJob(jobId)) ?? jobs?.find(jobId),
    finished: jobs?.shared ?? durable.history,
    status: () => [...(jobs?.status() ?? []), ...nodeStores.map(statusOfNodeStore)],
    stop: async () => jobs?.stop(),
  };
}

/** The store of finished jobs, which this coordinator fills while it leads. */
function buildTaskStore(
  { durable, replication, clock, timers, logger }: OutsideStoresModules,
  url: string,
  { recordCache, historyFor: keptForMs }: OutsideStoresOptions,
) {
  const { state, board } = replication;
  // The name is that of this cluster alone: one that was founded anew under the same addresses has another.
  const name = durable.log.identity.clusterId;
  const redis = openRedisTaskStore({ url, name, keptForMs, maxRecordBytes: MAX_RECORD_BYTES });
  const cached = recordCache === undefined ? undefined : cacheRecords(redis, { url: recordCache, name });
  const store = cached ?? redis;
  const staying = new StayingJobs(state.view);
  const feed = new TaskStoreFeed({
    store,
    staying,
    keptForMs,
    clock,
    timers,
    logger,
    place: describeRedis(parseRedisUrl(url)),
    history: durable.history,
    appliedSlot: () => state.appliedSlot,
  });
  durable.history.reader = feed;
  board.onChange(({ serving }) => {
    if (serving) feed.lead();
    else feed.yield();
  });
  state.onApplied((applied) => {
    staying.applied(applied);
    if (applied.retired.length > 0 || !staying.isEmpty) feed.wake();
  });
  const shared = new SharedHistory({ own: durable.history, store, logger });
  return {
    shared,
    find: async (jobId: JobId) => (parseJobId(jobId) === undefined ? undefined : shared.find(jobId)),
    status: () => [feed.status, cached && statusOfCache(cached)].filter((status) => status !== undefined),
    stop: () => {
      feed.yield();
      return store.close();
    },
  };
}

function statusOfCache(cached: CachedTaskStore): StoreStatus {
  return { use: 'recordCache', place: cached.place, problem: cached.cacheProblem(), sinceMs: undefined };
}
