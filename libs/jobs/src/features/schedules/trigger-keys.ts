import { assert } from '@synod/base';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { TriggerSchedule } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { mintJobId, parseJobId } from '../../model/records/jobs/job-id.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { SpecsHash } from '../../model/records/jobs/specs-hash.js';
import { poolKindOfTrigger } from '../idempotency-keys/pool-kinds.js';
import { rememberKey } from '../idempotency-keys/remember-key.js';
import { makeRoomForKeys } from '../idempotency-keys/room-for-keys.js';

/**
 * Answers a trigger whose idempotency key is known: with the job of the earlier trigger, or with a refusal if that
 * trigger gave other parameters or another date. Returns undefined if the trigger is new.
 */
export function replayOfTrigger(
  state: JobsState,
  entry: EntryContext,
  command: TriggerSchedule,
): StoredReply | undefined {
  const { scheduleId, idempotencyKey } = command;
  if (idempotencyKey === undefined) return undefined;
  const known = state.keys.find(storedKey(scheduleId, idempotencyKey), entry.timeMs);
  if (known === undefined) return undefined;
  const jobId = mintJobId(state.options.groupId, known.slot, known.firstIndex);
  const { specsHashA, specsHashB } = hashOfValues(command);
  if (known.specsHashA !== specsHashA || known.specsHashB !== specsHashB) {
    return { type: 'refused', refusal: { code: 'idempotencyKeyReused', idempotencyKey } };
  }
  return { type: 'scheduleTriggered', outcome: 'fired', reason: 'due', jobId, replayed: true };
}

export function isKnownTrigger(state: JobsState, { scheduleId, idempotencyKey }: TriggerSchedule): boolean {
  return idempotencyKey !== undefined && state.keys.has(storedKey(scheduleId, idempotencyKey), state.timeMs);
}

/** Makes room for a trigger's new idempotency key, or returns a refusal. */
export function makeRoomForTriggerKey(
  state: JobsState,
  { idempotencyKey }: TriggerSchedule,
  queue: string,
): StoredReply | undefined {
  if (idempotencyKey === undefined) return undefined;
  return makeRoomForKeys(state, { kind: poolKindOfTrigger(state, idempotencyKey), queue, weight: 1 });
}

/** Stores a trigger's idempotency key with the job that the trigger submitted. The key must be new. */
export function rememberTriggerKey(
  state: JobsState,
  command: TriggerSchedule & { readonly idempotencyKey: string },
  jobId: JobId,
  queue: string,
): void {
  const id = parseJobId(jobId);
  assert(id !== undefined, 'a triggered job has a valid id');
  rememberKey(state, {
    key: storedKey(command.scheduleId, command.idempotencyKey),
    kind: poolKindOfTrigger(state, command.idempotencyKey),
    queue,
    lifetimeMs: undefined,
    submission: { slot: id.slot, firstIndex: id.index, count: 1, ...hashOfValues(command) },
  });
}

/**
 * Gives each schedule its own keys. No user's key contains a line break, so a trigger can't take the key of a
 * submission or of another schedule.
 */
function storedKey(scheduleId: string, idempotencyKey: string): string {
  return `${scheduleId}\n${idempotencyKey}`;
}

/** Hashes the values that the caller gave. Defaults are left out, because they may change before a call is repeated. */
function hashOfValues({ params = {}, date = '' }: TriggerSchedule): SpecsHash {
  const { a, b } = new HashLanes().begin(0).textRecord(params).text(date).finish();
  return { specsHashA: a | 1, specsHashB: b };
}
