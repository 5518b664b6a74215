import { rpcError, unary } from '@synod/rpc';
import { ADMIN, SUBMIT_MANY, WORK } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Feature } from '../feature.js';

function refuse(): never {
  throw rpcError('UNIMPLEMENTED', 'UNIMPLEMENTED', 'This coordinator stores no bundles.');
}

/** The files that travel with jobs. */
export function bundlesFeature() {
  return {
    rpcs: defineRpcs({
      uploadBundle: { permission: SUBMIT_MANY, handler: unary(refuse) },
      downloadBundle: { permission: ADMIN, handler: unary(refuse) },
      downloadAttemptBundle: { permission: WORK, handler: unary(refuse) },
    }),
  } satisfies Feature;
}
