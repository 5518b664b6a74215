// A backfill with an idempotency key may take several commands, and a repeated call may split its runs differently. So
// each run gets a key of its own, and one more key remembers what the call has asked for.
import { assert } from '@synod/base';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { BackfillKey } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { poolKindOf } from '../../model/records/jobs/idempotency-key.js';
import { mintJobId, parseJobId } from '../../model/records/jobs/job-id.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { SpecsHash } from '../../model/records/jobs/specs-hash.js';
import { rememberKey } from '../idempotency-keys/remember-key.js';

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
    kind: poolKindOf(key.idempotencyKey, undefined),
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
