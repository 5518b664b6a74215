import { ACCESS_LEVEL } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { Propose } from '../../kernel/commands/gateway-options.js';
import type { ProposeFor } from '../rpc-context.js';
import { callerOf } from './caller.js';

/** Proposes in the name of whoever calls. What apply would refuse them is refused here, and stays out of the log. */
export function proposeForCallers(propose: Propose, view: Pick<JobsView, 'access' | 'featureLevel'>): ProposeFor {
  return (command, options, call) => {
    const caller = callerOf(call);
    // An older member couldn't read who asked.
    if (caller === undefined || view.featureLevel < ACCESS_LEVEL) return propose(command, options);
    const refusal = view.access.refusalOf(command, caller);
    if (refusal !== undefined) return Promise.resolve({ type: 'refused', refusal });
    return propose(command, { ...options, principal: caller.principal, caller });
  };
}
