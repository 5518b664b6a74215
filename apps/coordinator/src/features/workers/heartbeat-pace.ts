import type { JobsView } from '@synod/jobs';

/** How often a worker sends heartbeats, unless there are very many of them. */
export const HEARTBEAT_INTERVAL_MS = 1_000;
const SLOW_INTERVAL_MS = 2_000;
/** A heartbeat costs the coordinators about 0.13 ms of a core together: this many workers would take a fifth of one. */
const MANY_WORKERS = 1_500;

/** How often workers are wanted to send heartbeats: where there are many, half as often. */
export class HeartbeatPace {
  constructor(
    private readonly view: Pick<JobsView, 'onlineWorkers'>,
    private readonly manyWorkers = MANY_WORKERS,
  ) {}

  get intervalMs(): number {
    return this.view.onlineWorkers > this.manyWorkers ? SLOW_INTERVAL_MS : HEARTBEAT_INTERVAL_MS;
  }
}
