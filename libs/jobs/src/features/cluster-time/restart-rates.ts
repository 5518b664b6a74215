import { compareText } from '../../collections/compare.js';
import { SHARDS } from '../../collections/sharded-map.js';
import type { JobsState } from '../../model/jobs-state.js';
import { NO_JOBS, sweepKey } from '../../model/records/jobs/sweep.js';
import type { Sweep } from '../../model/records/jobs/sweep.js';

/**
 * Fills the token buckets that were last used after the state machine's time. A queue can have a million buckets for
 * its keys, so a sweep fills those.
 */
export function restartRates(state: JobsState): void {
  const setups = state.allSetups().sort((left, right) => compareText(left.queue, right.queue));
  for (const setup of setups) {
    state.setups.restartRate(setup, state.timeMs);
    const keyCount = state.limiterOf(setup.queue)?.rates?.size ?? 0;
    if (keyCount > 0) saveNextShard(state, setup.queue, 0);
  }
}

/** Visits whole shards of a queue's keys, because the order within a shard differs between replicas. */
export function restartKeyRatesSlice(state: JobsState, { name, nextShard = 0 }: Sweep): void {
  const rates = state.limiterOf(name)?.rates;
  let shard = nextShard;
  for (let visited = 0; shard < SHARDS && visited < state.options.maxJobsPerSlice; shard += 1) {
    visited += rates?.restartShard(shard, state.timeMs) ?? 0;
  }
  saveNextShard(state, name, shard);
}

function saveNextShard(state: JobsState, setupId: string, nextShard: number): void {
  const task = { action: 'restartRates', name: setupId } as const;
  const known = state.sweeps.get(sweepKey(task));
  if (known !== undefined) state.sweeps.delete(known);
  if (nextShard < SHARDS) state.sweeps.set({ order: state.nextOrder(), ...task, remaining: NO_JOBS, nextShard });
}
