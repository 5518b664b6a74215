import type { JobsState } from '../../model/jobs-state.js';
import { KEY_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { KeyDrops, KeyPoolKind } from '../../model/records/jobs/idempotency-key.js';
import { keyCapacity, reservationCapacity } from '../../model/key-capacity.js';
import { reservationsOfJob, reservedFor } from '../../life-cycle/reserved-keys.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { isAlias } from '../../model/records/jobs/key-reservation.js';

export interface KeyPoolUsage {
  readonly kind: KeyPoolKind;
  /** What the stored keys count as. Expired keys are included until they are removed. */
  readonly keys: number;
  readonly maxKeys: number;
}

/** The room for reserved unique keys. */
export interface ReservationsUsage extends Omit<KeyPoolUsage, 'kind'> {
  /** The queue with the most keys. Undefined if there are none, or all were reserved below feature level 17. */
  readonly largest: { readonly queue: string; readonly keys: number } | undefined;
}

/** Read access to the pools of keys. Both lists are empty below feature level 13. */
export interface KeysView {
  pools(): readonly KeyPoolUsage[];
  /** The queues that have lost keys before the end of their lifetime. */
  drops(): readonly KeyDrops[];
  /** How many unique keys are reserved, and how many may be. */
  reservations(): ReservationsUsage;
  /** Whether a unique key is reserved for this job at this time. */
  isReservedFor(jobId: JobId, nowMs: number): boolean;
  /** Returns the job that has this alias, or the workflow whose step has it and has no job yet. */
  holderOfAlias(queue: string, alias: string): JobId | undefined;
}

const POOL_KINDS: readonly KeyPoolKind[] = ['user', 'generated'];

/** `current` is a function, because a snapshot replaces the state. */
export function keysView(current: () => JobsState): KeysView {
  return {
    pools() {
      const state = current();
      if (state.featureLevel < KEY_POOLS_LEVEL) return [];
      return POOL_KINDS.map((kind) => ({
        kind,
        keys: state.keys.pools[kind].weight,
        maxKeys: keyCapacity(state, kind),
      }));
    },
    drops: () => current().keyDrops.all(),
    reservations() {
      const state = current();
      const { size, queues } = state.keyReservations;
      const largest = queues.largest && { queue: queues.largest.name, keys: queues.largest.weight };
      return { keys: size, maxKeys: reservationCapacity(state), largest };
    },
    isReservedFor: (jobId, nowMs) => reservationsOfJob(current(), jobId, nowMs).length > 0,
    holderOfAlias(queue, alias) {
      const reserved = reservedFor(current(), { queue, uniqueKey: alias });
      return reserved && isAlias(reserved.reservation) ? reserved.jobId : undefined;
    },
  };
}
