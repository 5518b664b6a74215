import type { JobsView } from '@synod/jobs';

/** How often a worker sends heartbeats, unless the cluster has more than `MANY_WORKERS` workers. */
export const HEARTBEAT_INTERVAL_MS = 1_000;
const SLOW_INTERVAL_MS = 2_000;
/**
 * Above this number of workers, the heartbeat interval is doubled to save CPU time. A heartbeat costs about 0.13 ms
 * across all coordinators, so this many workers use a fifth of a core.
 */
const MANY_WORKERS = 1_500;

/** Chooses the heartbeat interval that workers are asked to use. The interval doubles in large clusters. */
export class HeartbeatPace {
  constructor(
    private readonly view: Pick<JobsView, 'onlineWorkers'>,
    private readonly manyWorkers = MANY_WORKERS,
  ) {}

  get intervalMs(): number {
    return this.view.onlineWorkers > this.manyWorkers ? SLOW_INTERVAL_MS : HEARTBEAT_INTERVAL_MS;
  }
}
