// The second half of a move to Redis: once a batch's jobs are copied there, their originals in Synod are cancelled.
import { actOnUnchanged } from '../jobs/bulk.js';
import { getRecord } from '../jobs/find.js';
import { mapInParallel } from '../lists.js';
import type { Scope } from '../scope.js';
import { settle, type OutboundCopy } from './journal.js';
import type { QueueMove } from './queue-move.js';

const MOVED = 'moved to Redis';

/** Cancels the originals, and takes back the copies of those that have changed or run. Returns how many jobs have moved. */
export async function finishOutbound(move: QueueMove, token: string, copies: readonly OutboundCopy[]): Promise<number> {
  const { scope } = move;
  const cancelledIds = await actOnUnchanged(
    copies.map(({ original }) => original),
    (selection) => scope.client.bulk.cancel({ ...selection, reason: MOVED }),
  );
  const haveMoved = await mapInParallel(
    copies,
    async ({ original: { jobId } }) => cancelledIds.has(jobId) || wasCancelledEarlier(scope, jobId),
  );
  const surplus = copies.filter((_copy, index) => !haveMoved[index]);
  await settle(move.redis, token, 'outbound', surplus);
  return copies.length - surplus.length;
}

/** Whether another mover has cancelled the original. False if it has changed, run or been removed since it was copied. */
async function wasCancelledEarlier(scope: Scope, jobId: string): Promise<boolean> {
  // The record of a cancelled job soon disappears. So if there is none, the copy may be all that is left of the job.
  const record = await getRecord(scope, jobId);
  return record === undefined || record.cancelReason === MOVED;
}
