import { describeError } from '@synod/contracts';
import type { SubmissionKey, WriteTry } from '@synod/jobs';
import { apiError, RpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export type FenceModules = Pick<RpcContext, 'propose'>;

/** Makes sure that no earlier try of the write takes effect from now on. Resolves with whether one has done so already. */
export async function fenceEarlierTries(
  { propose }: FenceModules,
  call: CallContext,
  write: WriteTry,
  { key, remainingMs = call.remainingMs }: { readonly key?: SubmissionKey; readonly remainingMs?: number } = {},
): Promise<boolean> {
  const options = { sheddable: false, timeoutMs: leaderWaitMs(remainingMs), write };
  return expectReply(await propose({ type: 'fenceWrite', ...(key && { key }) }, options, call), 'writeFenced')
    .tookEffect;
}

/** Whether a caller takes this error to mean that its write has had no effect, whichever tries it has sent. */
export function isDefinite(error: unknown): boolean {
  const described = error instanceof RpcError ? error.facts : describeError(error);
  if (described === undefined || ['OVERLOADED', 'WRITE_EXPIRED'].includes(described.reason)) return false;
  return described.status !== 'UNAVAILABLE' && described.status !== 'DEADLINE_EXCEEDED';
}

export function answerUnknown(): Error {
  return apiError(
    'WRITE_ANSWER_UNKNOWN',
    'An earlier try of this write has taken effect, wholly or in part, and its answer is not kept: check the state before you repeat it.',
  );
}

/** Handles the error of a retry whose write has taken effect in an earlier try. A definite error would deny that. */
export function failAfterEffect(error: unknown): never {
  throw isDefinite(error) ? answerUnknown() : error;
}
