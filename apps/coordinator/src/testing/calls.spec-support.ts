import { callUnary } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';

/** `callUnary` with limits that only a hang reaches, in place of the defaults of a few seconds. */
export const callPatiently: typeof callUnary = (client, method, request, options) =>
  callUnary(client, method, request, { deadlineMs: HANG_LIMIT_MS, connectTimeoutMs: HANG_LIMIT_MS, ...options });
