import type { JobsView } from '@synod/jobs';
import type { Propose } from '../../kernel/commands/gateway-options.js';
import type { ProposeFor } from '../rpc-context.js';
import { callerOf } from './caller.js';

/**
 * Wraps `propose` to record the caller in each command. A command that the state machine would deny to the caller is
 * refused here, and never enters the log.
 */
export function proposeForCallers(propose: Propose, view: Pick<JobsView, 'access'>): ProposeFor {
  return (command, options, call) => {
    const caller = callerOf(call);
    if (caller === undefined) return propose(command, options);
    // A pod's handlers have kept it to its own attempt, and the state machine checks that the attempt is still active.
    if (caller.pod !== undefined) return propose(command, options);
    const refusal = view.access.refusalOf(command, caller);
    if (refusal !== undefined) return Promise.resolve({ type: 'refused', refusal });
    // Object.assign is faster than a spread here: on Node 20 a spread takes microseconds for each added property.
    return propose(command, Object.assign({}, options, { principal: caller.principal, caller }));
  };
}
