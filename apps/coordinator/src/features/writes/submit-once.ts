// A submission's idempotency key recognizes a repeat, so the cluster remembers nothing else about a first try.
import { createHash } from 'node:crypto';
import { GENERATED_KEY_LIFETIME_MS, GENERATED_KEY_PREFIX, mayBeRetry, submissionKeyOf } from '@synod/jobs';
import type { SubmitJobs, WriteTry } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { callerOf } from '../../api/access/caller.js';
import { failAfterEffect, fenceEarlierTries, isDefinite } from './fence.js';
import type { FenceModules } from './fence.js';
import { setWriteCall } from './write-call.js';
import { identityIn, invalidWriteId } from './write-identity.js';

/** A submission, and the try that it belongs to if its caller has given a stamp. */
export interface SubmissionTry {
  readonly submission: SubmitJobs;
  readonly write?: WriteTry | undefined;
}

/** Reads the identity of a unary call. A submission without an idempotency key gets one from the write's id. */
export function withIdentityOfCall(submission: SubmitJobs, call: CallContext): SubmissionTry {
  const identity = identityIn(call);
  const hasKey = submission.idempotencyKey !== '';
  if (identity === undefined) {
    if (!hasKey) setWriteCall(call, {});
    return { submission };
  }
  const { id, stamp, tryNumber } = identity;
  const write = { stamp, tryNumber };
  if (hasKey) return { submission, write };
  if (id === undefined) throw invalidWriteId();
  const hash = createHash('sha256').update(`${id} ${callerOf(call)?.principal ?? ''}`);
  const idempotencyKey = GENERATED_KEY_PREFIX + hash.digest('base64url');
  return { submission: { ...submission, idempotencyKey, idempotencyKeyLifetimeMs: GENERATED_KEY_LIFETIME_MS }, write };
}

/**
 * Calls `submit`, and refuses a retry only once no earlier try can create the jobs. If an earlier try turns out to have
 * created them, `submit` is called again, with `isAccepted`, to get their ids.
 */
export function submitOnce<Answer>(
  modules: FenceModules,
  { submission, write }: SubmissionTry,
  { call, remainingMs }: { readonly call: CallContext; readonly remainingMs: () => number },
  submit: (isAccepted: boolean) => Promise<Answer>,
): Promise<Answer> {
  if (write === undefined || !mayBeRetry(write)) return submit(false);
  return submit(false).catch(async (error: unknown) => {
    if (!isDefinite(error)) throw error;
    const key = submissionKeyOf(submission);
    if (await fenceEarlierTries(modules, call, write, { key, remainingMs: remainingMs() })) {
      return submit(true).catch(failAfterEffect);
    }
    throw error;
  });
}
