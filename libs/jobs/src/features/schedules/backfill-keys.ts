// A backfill with an idempotency key may take several commands, and a repeated call may split its runs differently. So
// each run gets a key of its own, and one more key remembers what the call has asked for.
import { assert } from '@synod/base';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { BackfillKey, BackfillSchedule } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { mintJobId, parseJobId } from '../../model/records/jobs/job-id.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { SpecsHash } from '../../model/records/jobs/specs-hash.js';
import { poolKindOfBackfill } from '../idempotency-keys/pool-kinds.js';
import { rememberKey } from '../idempotency-keys/remember-key.js';
import { makeRoomForKeys } from '../idempotency-keys/room-for-keys.js';

export interface BackfilledTime {
  readonly scheduleId: string;
  readonly date: string | undefined;
  readonly nominalMs: number;
}

/** Whether a backfill with another request has used this idempotency key. */
export function isBackfillKeyReused(state: JobsState, key: BackfillKey): boolean {
  const known = state.keys.peek(keyOfCall(key), state.timeMs);
  const { specsHashA, specsHashB } = hashOfRequest(key);
  return known !== undefined && (known.specsHashA !== specsHashA || known.specsHashB !== specsHashB);
}

/** Returns the run that a backfill with this key has created for the time. */
export function backfilledRun(state: JobsState, key: BackfillKey, time: BackfilledTime): JobId | undefined {
  const known = state.keys.peek(keyOfRun(key, time), state.timeMs);
  return known && mintJobId(state.options.groupId, known.slot, known.firstIndex);
}

/** Makes room for the keys of the command's new runs, or returns a refusal. */
export function makeRoomForBackfillKeys(
  state: JobsState,
  { scheduleId, key, nominalMs, dates, dayOffMs }: BackfillSchedule,
  queue: string,
): StoredReply | undefined {
  if (key === undefined) return undefined;
  const daysOff = new Set(dayOffMs);
  const newTimes = nominalMs.filter(
    (time, index) =>
      !daysOff.has(time) &&
      backfilledRun(state, key, { scheduleId, date: dates?.[index], nominalMs: time }) === undefined,
  );
  if (newTimes.length === 0) return undefined;
  const weight = newTimes.length + Number(!state.keys.has(keyOfCall(key), state.timeMs));
  return makeRoomForKeys(state, { kind: poolKindOfBackfill(key.idempotencyKey), queue, weight });
}

/** Stores a run for which {@link backfilledRun} has found nothing. */
export function rememberBackfilledRun(
  state: JobsState,
  key: BackfillKey,
  time: BackfilledTime,
  run: { readonly jobId: JobId; readonly queue: string },
): void {
  const id = parseJobId(run.jobId);
  assert(id !== undefined, 'a backfilled run has a valid id');
  const terms = {
    kind: poolKindOfBackfill(key.idempotencyKey),
    queue: run.queue,
    lifetimeMs: undefined,
    submission: { slot: id.slot, firstIndex: id.index, count: 1, ...hashOfRequest(key) },
  };
  if (!state.keys.has(keyOfCall(key), state.timeMs)) rememberKey(state, { key: keyOfCall(key), ...terms });
  rememberKey(state, { key: keyOfRun(key, time), ...terms });
}

/** No user's key contains a line break, so these keys differ from those of submissions and triggers. */
function keyOfCall({ scheduleId, idempotencyKey }: BackfillKey): string {
  return `${scheduleId}\n${idempotencyKey}\nbackfill`;
}

function keyOfRun(key: BackfillKey, { scheduleId, date = '', nominalMs }: BackfilledTime): string {
  return `${keyOfCall(key)}\n${scheduleId}\n${date}\n${nominalMs}`;
}

function hashOfRequest({ request }: BackfillKey): SpecsHash {
  const { a, b } = new HashLanes().begin(0).text(request).finish();
  return { specsHashA: a | 1, specsHashB: b };
}
