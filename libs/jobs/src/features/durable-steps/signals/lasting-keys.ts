// A handler remembers the keys of its latest signals only. A key that a user has chosen is therefore stored with users'
// other idempotency keys too, where it lasts for the default lifetime however many signals follow.
import type { StoredReply } from '../../../model/commands/replies.js';
import type { JobsState } from '../../../model/jobs-state.js';
import type { SignalHandler } from '../../../model/records/workflows/signal.js';
import { rememberKey } from '../../idempotency-keys/remember-key.js';
import { makeRoomForKeys, refusesKeys } from '../../idempotency-keys/room-for-keys.js';
import type { Recipient } from './recipient.js';

export interface LastingKey {
  readonly key: string;
  readonly queue: string;
}

/** Returns the key to store for a signal, or undefined if the user has not chosen one. */
export function lastingKeyOf(
  state: JobsState,
  { job, place }: Recipient,
  { key, hasUserKey }: SignalHandler,
): LastingKey | undefined {
  if (key === undefined || !hasUserKey || !refusesKeys(state, 'user')) return undefined;
  // A child job goes by its place, because it has no id before its turn, and gets a new id with each retry.
  const owner = job === undefined ? place.parent : (place?.parent ?? job);
  // No user's key contains a line break, so this key differs from those of other requests.
  return { key: `${owner.jobId}\n${place?.index ?? ''}\n${key}\nsignal`, queue: owner.terms.queue };
}

export function makeRoomForLastingKey(state: JobsState, { queue }: LastingKey): StoredReply | undefined {
  return makeRoomForKeys(state, { kind: 'user', queue, weight: 1 });
}

/** A signal creates no job, and its key already covers its content, so the key is stored without jobs or a hash. */
export function rememberLastingKey(state: JobsState, slot: number, { key, queue }: LastingKey): void {
  const submission = { specsHashA: 0, specsHashB: 0, slot, firstIndex: 0, count: 0 };
  rememberKey(state, { key, queue, kind: 'user', lifetimeMs: undefined, submission });
}
