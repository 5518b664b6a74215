// The second half of a move to Redis: once a batch's jobs are copied there, their originals in Synod are cancelled.
import { ignoring } from '../errors.js';
import { getRecord } from '../jobs/find.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';
import { settle, type OutboundCopy } from './journal.js';
import type { QueueMove } from './queue-move.js';

const MOVED = 'moved to Redis';

/** Cancels the originals, and takes back the copies of those that have changed or run. Returns how many jobs have moved. */
export async function finishOutbound(move: QueueMove, token: string, copies: readonly OutboundCopy[]): Promise<number> {
  const haveMoved = await mapInParallel(copies, ({ original }) => cancelOriginal(move.scope, original));
  const surplus = copies.filter((_copy, index) => !haveMoved[index]);
  await settle(move.redis, token, 'outbound', surplus);
  return copies.length - surplus.length;
}

/** Returns false if the original has changed, run or been removed since it was copied. */
async function cancelOriginal(scope: Scope, { jobId, revision }: OutboundCopy['original']): Promise<boolean> {
  const reply = await scope.client
    .cancel(jobId, { ifRevision: revision, reason: MOVED })
    .catch(ignoring('aborted', 'notFound'));
  if (reply?.alreadyFinal === false) return true;
  // The record of a cancelled job soon disappears. So if there is none, the copy may be all that is left of the job.
  const record = await getRecord(scope, jobId);
  return record === undefined || record.cancelReason === MOVED;
}
