import { checkFenceFromWire, fenceCheckToWire, RequestRefusedError } from '@synod/contracts';
import { checkFence } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { UnaryHandler } from '@synod/rpc';
import type { WireCheckFenceRequest, WireCheckFenceResponseInput } from '@synod/wire';
import { findJobFor } from '../../api/access/caller.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

/**
 * Handles the RPC that checks whether a fencing token is still current. It serves external resources that can't compare
 * tokens themselves. The answer is up to date (linearizable), but the token can become outdated right afterwards. Only
 * a resource that remembers the highest token it has seen is fully protected.
 */
export function checkFenceHandler(
  modules: Pick<RpcContext, 'reads' | 'findJob'>,
): UnaryHandler<WireCheckFenceRequest, WireCheckFenceResponseInput> {
  return unary(async (request, call) => {
    const { jobId, fencingToken } = checkFenceFromWire(request);
    await modules.reads.pass(leaderWaitMs(call.remainingMs));
    const job = await findJobFor(call, modules.findJob)(jobId);
    if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
    return fenceCheckToWire(checkFence(job, fencingToken));
  });
}
