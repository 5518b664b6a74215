// A message's idempotency key is stored like that of a submission of one job. If the message went to an existing job, the
// key lists that job as a duplicate.
import type { SendMessage } from '../../../model/commands/commands.js';
import type { StoredReply } from '../../../model/commands/replies.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { keyWeight } from '../../../model/records/jobs/idempotency-key.js';
import { mintJobId } from '../../../model/records/jobs/job-id.js';
import type { SpecsHash } from '../../../model/records/jobs/specs-hash.js';
import { SpecsHasher } from '../../../model/records/jobs/specs-hash.js';
import type { ValueRef } from '../../../model/records/values/value-ref.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { scopedKey } from '../../../model/tables/jobs/unique-keys.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { poolKindOf } from '../../idempotency-keys/pool-kinds.js';
import { rememberKey } from '../../idempotency-keys/remember-key.js';
import { makeRoomForKeys } from '../../idempotency-keys/room-for-keys.js';

/** Returns the original reply if the key was used for this message, and a refusal if it was used for anything else. */
export function replyOfKnownKey(state: JobsState, command: SendMessage): StoredReply | undefined {
  const { idempotencyKey } = command;
  const known = idempotencyKey === '' ? undefined : state.keys.find(idempotencyKey, state.timeMs);
  if (known === undefined) return undefined;
  const { specsHashA, specsHashB } = hashMessage(command);
  if (known.specsHashA !== specsHashA || known.specsHashB !== specsHashB) {
    return { type: 'refused', refusal: { code: 'idempotencyKeyReused', idempotencyKey } };
  }
  const existing = known.duplicates?.[0];
  const jobId = existing ?? mintJobId(state.options.groupId, known.slot, known.firstIndex);
  return { type: 'messageSent', jobId, created: existing === undefined, replayed: true };
}

/** Makes room for a message's new key, or returns a refusal. `created` is whether the message creates its job. */
export function makeRoomForMessageKey(
  state: JobsState,
  { idempotencyKey: key, idempotencyKeyLifetimeMs: lifetimeMs }: SendMessage,
  queue: string,
  created: boolean,
): StoredReply | undefined {
  if (key === '') return undefined;
  const kind = poolKindOf(state, key, lifetimeMs, queue);
  return makeRoomForKeys(state, { kind, queue, weight: keyWeight(created ? 0 : 1) });
}

export function rememberMessageKey(state: JobsState, command: SendMessage, job: JobEntry, created: boolean): void {
  const { idempotencyKey: key, idempotencyKeyLifetimeMs: lifetimeMs } = command;
  if (key === '') return;
  const submission = {
    ...hashMessage(command),
    slot: job.slot,
    firstIndex: job.index,
    count: 1,
    ...(!created && { duplicates: { 0: job.jobId } }),
  };
  const { queue } = job.terms;
  rememberKey(state, { key, kind: poolKindOf(state, key, lifetimeMs, queue), queue, lifetimeMs, submission });
}

/** Replaces a message's data by its reference. An idempotency key takes both forms for the same message. */
export function withStoredData(command: SendMessage, dataRef: ValueRef): SendMessage {
  return { ...command, data: '', dataRef, inlineHash: hashContent(command) };
}

function hashMessage(command: SendMessage): SpecsHash {
  const { a, b } = command.inlineHash ?? hashContent(command);
  const hasher = new SpecsHasher();
  hasher.addHashed(a, b);
  return hasher.finish();
}

/** A spec counts only with its queue and unique key, because the rest is ignored whenever the key has a job. */
function hashContent({ jobId, job, topic, data, dataRef }: SendMessage): NonNullable<SendMessage['inlineHash']> {
  const recipient = job === undefined ? jobId : scopedKey(job.queue, job.uniqueKey ?? '');
  const content = dataRef === undefined ? data : `sha256:${dataRef.sha256}`;
  const { a, b } = new HashLanes().begin(0).text(recipient).text(topic).text(content).finish();
  return { a, b };
}
