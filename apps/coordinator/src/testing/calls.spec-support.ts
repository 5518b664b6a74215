import { callUnary, unimplemented } from '@synod/rpc';
import type { Handlers, ServiceConstructor } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { methodAt } from '../api/access/permissions.js';
import type { RpcName, Rpcs } from '../api/rpc.js';

/**
 * Like `callUnary`, but with very long timeouts, so that a call in a test times out only if it hangs. The default
 * timeouts are a few seconds.
 */
export const callPatiently: typeof callUnary = (client, method, request, options) =>
  callUnary(client, method, request, { deadlineMs: HANG_LIMIT_MS, connectTimeoutMs: HANG_LIMIT_MS, ...options });

/** Handlers for a whole service, of which only the given RPCs are implemented. */
export function handlersFor<Service extends ServiceConstructor>(
  { service }: Service,
  rpcs: Partial<Rpcs>,
): Handlers<Service> {
  const names = Object.keys(service).map((name) => methodAt(`/${name}`) as RpcName);
  return Object.fromEntries(names.map((name) => [name, rpcs[name]?.handler ?? unimplemented])) as Handlers<Service>;
}
