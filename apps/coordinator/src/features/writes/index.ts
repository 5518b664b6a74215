import { unary } from '@synod/rpc';
import { SIGN_IN } from '../../api/access/permissions.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Rpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { proposeForWrites } from './write-call.js';
import { withWriteIdentities } from './write-handlers.js';

export { submitOnce, withIdentityOfCall } from './submit-once.js';
export {
  earlierEffectOf,
  expectSeveralCommands,
  keyOfFirstAnswer,
  noteGeneratedKey,
  storeAnswer,
} from './write-call.js';
export { WRITE_KINDS } from './write-kinds.js';
export type { SubmissionTry } from './submit-once.js';

/** Gives out stamps, and lets each write take effect only once. All other features must use its `propose`. */
export function writesFeature(kernel: Kernel, { propose }: { readonly propose: ProposeFor }) {
  const { view, identity } = kernel;
  let executions = 0;
  const nextExecutionId = () => `${identity.nodeId} ${kernel.incarnation} ${++executions}`;
  const modules = { view, propose, nextExecutionId };
  return {
    rpcs: defineRpcs({
      getStamp: {
        // A stamp is no secret. A caller without access is thus refused for its write, and not for this call.
        permission: SIGN_IN,
        http: { method: 'GET', path: '/v1/cluster/stamp', tag: 'cluster', summary: 'Get a stamp for writes' },
        handler: unary(() => ({ stamp: String(view.appliedSlot) })),
      },
    }),
    exports: {
      propose: proposeForWrites(propose),
      withIdentities: (rpcs: Rpcs) => withWriteIdentities(modules, rpcs),
    },
  } satisfies Feature;
}
