import { refused } from '../../model/commands/replies.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { keyCapacity, spareRoom } from '../../model/key-capacity.js';
import { LASTING_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import type { KeyPoolKind } from '../../model/records/jobs/idempotency-key.js';

/** The idempotency keys that a command is about to store. */
export interface WantedKeys {
  readonly kind: KeyPoolKind;
  readonly queue: string;
  /** The room that the keys need, where an ordinary key counts as 1. */
  readonly weight: number;
}

/** Whether a full pool of this kind refuses new keys, instead of dropping old ones. */
export function refusesKeys({ featureLevel }: JobsState, kind: KeyPoolKind): boolean {
  return kind === 'user' && featureLevel >= LASTING_KEYS_LEVEL;
}

/** Makes room for new keys by removing expired ones, or returns a refusal. Call it before the command has any effect. */
export function makeRoomForKeys(state: JobsState, wanted: WantedKeys): StoredReply | undefined {
  if (refusalOfKeys(state, wanted) === undefined) return undefined;
  // The limit may have fallen by millions, and one command must not remove them all.
  state.keys.pools.user.forgetExpired(state.timeMs, wanted.weight + state.options.maxJobsPerSlice);
  const refusal = refusalOfKeys(state, wanted);
  return refusal && refused(refusal);
}

/** Returns why the keys don't fit beside those that are stored, or undefined if they do. Changes nothing. */
export function refusalOfKeys(state: JobsState, { kind, queue, weight }: WantedKeys): CommandRefusal | undefined {
  if (weight === 0 || !refusesKeys(state, kind)) return undefined;
  const { queues, weight: storedWeight } = state.keys.pools.user;
  const limit = keyCapacity(state, kind);
  const left = limit - storedWeight - weight;
  if (left < 0) return { code: 'idempotencyKeysFull', limit };
  const spare = spareRoom(limit);
  const takesSpareRoom = left < spare && queues.exceedsShare(queues.weightOf(queues.nameFor(queue)) + weight, spare);
  return takesSpareRoom ? { code: 'idempotencyKeysFull', limit, queue } : undefined;
}
