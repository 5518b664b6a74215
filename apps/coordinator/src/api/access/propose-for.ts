import { ACCESS_LEVEL, SSO_LEVEL } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { Propose } from '../../kernel/commands/gateway-options.js';
import type { ProposeFor } from '../rpc-context.js';
import { callerOf } from './caller.js';

/**
 * Wraps `propose` to record the caller in each command. A command that the state machine would deny to the caller is
 * refused here, and never enters the log.
 */
export function proposeForCallers(propose: Propose, view: Pick<JobsView, 'access' | 'featureLevel'>): ProposeFor {
  return (command, options, call) => {
    const caller = callerOf(call);
    // Don't add the caller's identity to the command while the cluster's feature level is below `ACCESS_LEVEL`. Some
    // members may still run an older version that can't decode it.
    if (caller === undefined || view.featureLevel < ACCESS_LEVEL) return propose(command, options);
    // A pod's handlers have kept it to its own attempt, and the state machine checks that the attempt is still active.
    if (caller.pod !== undefined) return propose(command, options);
    const refusal = view.access.refusalOf(command, caller);
    if (refusal !== undefined) return Promise.resolve({ type: 'refused', refusal });
    const { address, tokenId, trusted } = caller;
    const logged = view.featureLevel < SSO_LEVEL ? { address, tokenId, trusted } : caller;
    // Object.assign is faster than a spread here: on Node 20 a spread takes microseconds for each added property.
    return propose(command, Object.assign({}, options, { principal: caller.principal, caller: logged }));
  };
}
