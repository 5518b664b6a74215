import type { BackfillKey } from '../../model/commands/commands.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { KEY_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { KeyDrops, KeyPoolKind } from '../../model/records/jobs/idempotency-key.js';
import { keyCapacity, reservationCapacity } from '../../model/key-capacity.js';
import { reservationsOfJob, reservedFor } from '../../life-cycle/reserved-keys.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { isAlias } from '../../model/records/jobs/key-reservation.js';
import type { KeyQueues } from '../../model/tables/keys/key-queues.js';
import { poolKindOfBackfill } from './pool-kinds.js';
import { refusalOfKeys } from './room-for-keys.js';

/** How much of the room for one kind of key is taken. */
export interface KeyUsage {
  /** What the stored keys count as. Expired keys are included until they are removed. */
  readonly keys: number;
  readonly maxKeys: number;
  /** The queue with the most keys. Unique keys that were reserved below feature level 17 count for no queue. */
  readonly largest: { readonly queue: string; readonly keys: number } | undefined;
}

export interface KeyPoolUsage extends KeyUsage {
  readonly kind: KeyPoolKind;
}

/** Read access to the pools of keys. Both lists are empty below feature level 13. */
export interface KeysView {
  pools(): readonly KeyPoolUsage[];
  /** The queues that have lost keys before the end of their lifetime. */
  drops(): readonly KeyDrops[];
  /** How many unique keys are reserved, and how many may be. */
  reservations(): KeyUsage;
  /** Returns why a backfill with this key has no room for the keys of `runCount` new runs, or undefined if it has. */
  refusalOfBackfill(key: BackfillKey, queue: string, runCount: number): CommandRefusal | undefined;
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
        largest: largestOf(state.keys.pools[kind].queues),
      }));
    },
    drops: () => current().keyDrops.all(),
    reservations() {
      const state = current();
      const { size, queues } = state.keyReservations;
      return { keys: size, maxKeys: reservationCapacity(state), largest: largestOf(queues) };
    },
    refusalOfBackfill({ idempotencyKey }, queue, runCount) {
      // One more key remembers what the call has asked for.
      const weight = runCount === 0 ? 0 : runCount + 1;
      return refusalOfKeys(current(), { kind: poolKindOfBackfill(idempotencyKey), queue, weight });
    },
    isReservedFor: (jobId, nowMs) => reservationsOfJob(current(), jobId, nowMs).length > 0,
    holderOfAlias(queue, alias) {
      const reserved = reservedFor(current(), { queue, uniqueKey: alias });
      return reserved && isAlias(reserved.reservation) ? reserved.jobId : undefined;
    },
  };
}

function largestOf({ largest }: Pick<KeyQueues, 'largest'>): KeyUsage['largest'] {
  return largest && { queue: largest.name, keys: largest.weight };
}
