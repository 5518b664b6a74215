// A caller may send one write to several coordinators, and a frozen coordinator may propose its copy much later. These
// functions let one try take effect, and refuse the others (ADR 0103).
import type { Command, CommandEnvelope, SubmitJobs } from '../../model/commands/commands.js';
import { refused } from '../../model/commands/replies.js';
import type { CommandReply, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { mayBeRetry } from '../../model/records/cluster/write-try.js';
import type { SubmissionKey, WriteTry } from '../../model/records/cluster/write-try.js';
import { RESUMED_BULK_LEVEL, WRITE_IDENTITIES_LEVEL } from '../../model/records/feature-levels.js';
import type { RememberedWrite } from '../../model/tables/write-table.js';
import { pageWithJob } from './changed-jobs.js';

const SUPERSEDED = refused({ code: 'writeSuperseded' });
const EXPIRED = refused({ code: 'writeExpired' });

/** Calls `apply` unless the command's try must have no effect, and remembers what other tries need to know. */
export function applyWrite(
  state: JobsState,
  { slot }: EntryContext,
  { body, principal }: CommandEnvelope,
  write: WriteTry,
  apply: () => StoredReply,
): StoredReply {
  const level = state.featureLevel;
  const { stamp, tryNumber = 0, execution } = write;
  const needed = execution?.isResumable ? RESUMED_BULK_LEVEL : WRITE_IDENTITIES_LEVEL;
  if (level < needed) return refused({ code: 'featureLevelTooLow', needed, level });
  const key =
    write.idHash === undefined ? keyOfSubmission(state, principal, stamp, body) : keyOf(principal, write.idHash);
  const known = state.writes.get(key);
  // A submission whose key is still stored can only get its first answer, however old its stamp is.
  const isExpired = known === undefined && (stamp < state.stampFloors.ofWrites || stamp >= slot);
  if (isExpired && storedSlotOfKey(state, write, body) === undefined) return EXPIRED;
  if (known !== undefined && isSuperseded(known, write, body)) return SUPERSEDED;
  if (mayBeRetry(write) && mayHaveLostKey(state, write, body)) return EXPIRED;

  const reply: StoredReply =
    body.type === 'fenceWrite' ? { type: 'writeFenced', tookEffect: tookEffect(state, known, write, body) } : apply();
  // The first try of a submission has no earlier try to fence, and its idempotency key remembers its effect.
  const hasEffect = write.idHash !== undefined && isEffect(reply);
  const fences = mayBeRetry(write) && reply.type !== 'refused';
  if (isExpired || !(hasEffect || fences)) return reply;
  const before = known ?? { order: state.writes.lastOrder + 1, key, slot, lowestTry: 0, tookEffect: false };
  const changedJobId = hasEffect ? changedJobIdOf(write, reply) : undefined;
  state.writes.set({
    ...before,
    lowestTry: Math.max(before.lowestTry, tryNumber),
    tookEffect: before.tookEffect || hasEffect,
    ...(hasEffect && execution && known?.effect === undefined && { effect: { execution, reply } }),
    ...(changedJobId !== undefined && { changedJobs: (before.changedJobs ?? 0) + 1 }),
  });
  if (changedJobId !== undefined) state.writes.set(pageWithJob(state.writes, before, changedJobId));
  forgetOldestWrites(state);
  return reply;
}

/** Returns the key under which a write is remembered. It has the principal, so that no caller meets another's write. */
export function keyOf(principal: string, idHash: string): string {
  return `${idHash} ${principal}`;
}

/** A user may repeat an idempotency key in a later call, so the stamp is part of a submission's identity. */
function keyOfSubmission(state: JobsState, principal: string, stamp: number, body: Command): string {
  const { a, b, c, d } = state.keys.fingerprintOf(submissionKeyIn(body)?.idempotencyKey ?? '');
  return keyOf(principal, `${a},${b},${c},${d}@${stamp}`);
}

function submissionKeyIn(body: Command): SubmissionKey | undefined {
  if (body.type === 'fenceWrite') return body.key;
  return body.type === 'submitJobs' ? submissionKeyOf(body) : undefined;
}

export function submissionKeyOf({ idempotencyKey, idempotencyKeyLifetimeMs, specs }: SubmitJobs): SubmissionKey {
  return { idempotencyKey, idempotencyKeyLifetimeMs, queue: specs[0]?.queue ?? '' };
}

function isSuperseded({ effect, lowestTry }: RememberedWrite, write: WriteTry, body: Command): boolean {
  const isFenced = (write.tryNumber ?? 0) < lowestTry;
  if (effect === undefined) return isFenced;
  if (body.type === 'fenceWrite') return false;
  const isOwner = effect.execution.executionId === write.execution?.executionId;
  if (!effect.execution.isResumable) return !isOwner;
  const takesOver = write.execution?.isResumable === true && mayBeRetry(write);
  return isFenced || !(isOwner || takesOver);
}

/** Returns the job that a command of a bulk action has changed, if any. */
function changedJobIdOf({ execution, selectedJobId }: WriteTry, reply: StoredReply): string | undefined {
  const hadEnded = reply.type === 'jobCancelled' && reply.alreadyFinal;
  return execution?.isResumable && !hadEnded ? selectedJobId : undefined;
}

/** Whether an earlier try may have stored an idempotency key that this command relies on, and that is gone. */
function mayHaveLostKey(state: JobsState, { stamp, idHash }: WriteTry, body: Command): boolean {
  if (body.type === 'backfillSchedule')
    return body.key !== undefined && stamp < state.stampFloors.ofAnyQueue(state.options.idempotencyKeyLifetimeMs);
  const key = idHash === undefined ? submissionKeyIn(body) : undefined;
  if (key === undefined || state.keys.has(key.idempotencyKey, state.timeMs)) return false;
  // An expired key stays in its pool for a while, and raises a floor only when it is removed.
  const expiredKeySlot = state.keys.peek(key.idempotencyKey, 0)?.slot ?? 0;
  const lifetimeMs = key.idempotencyKeyLifetimeMs ?? state.options.idempotencyKeyLifetimeMs;
  return stamp < Math.max(expiredKeySlot, state.stampFloors.ofKey(key.queue, lifetimeMs));
}

/** Returns the slot of the submission that has stored this command's idempotency key, unless the key has expired. */
function storedSlotOfKey(state: JobsState, { idHash }: WriteTry, body: Command): number | undefined {
  const key = idHash === undefined ? submissionKeyIn(body) : undefined;
  return key && state.keys.peek(key.idempotencyKey, state.timeMs)?.slot;
}

/** A key that was stored before the stamp belongs to an earlier call. */
function tookEffect(state: JobsState, known: RememberedWrite | undefined, write: WriteTry, body: Command): boolean {
  return known?.tookEffect === true || (storedSlotOfKey(state, write, body) ?? 0) > write.stamp;
}

/** Whether a reply stands for a write that has succeeded, even if the write found nothing to change. */
export function isEffect(reply: StoredReply | CommandReply): boolean {
  if (reply.type === 'jobSignalled') return ['delivered', 'kept', 'repeated'].includes(reply.outcome);
  return reply.type !== 'refused' && reply.type !== 'writeFenced';
}

function forgetOldestWrites({ writes, stampFloors, options }: JobsState): void {
  // Evicting the largest user first would raise the floor to a recent slot, and refuse the writes of all users.
  while (writes.size > options.maxWrites || writes.answerLength > options.maxWriteAnswerUnits) {
    const oldest = writes.oldest as RememberedWrite;
    writes.delete(oldest);
    stampFloors.writeForgotten(oldest.slot);
  }
}
