import type { CommandType } from '@synod/jobs';
import type { RpcSecurity } from '@synod/rpc';
import type { Kernel } from '../../kernel/kernel.js';
import { Gate } from './gate.js';
import { Refusals } from './refusals.js';

export interface AccessCheckOptions {
  /** The coordinator's data directory. Calls that are denied access are logged to a file in it. */
  readonly directory: string;
  readonly security: RpcSecurity;
  readonly requireTokens?: boolean | undefined;
}

/** The authorization check for all gRPC and HTTP calls, together with a record of the calls that it refused. */
export interface AccessCheck {
  readonly gate: Gate;
  readonly refusals: Refusals;
  readonly handshakeRefused: (address: string, reason: string) => void;
  stop(): Promise<void>;
}

/** The commands that may withdraw the authorization of calls in progress. */
const ENDS_CALLS = new Set<CommandType>(['setAccess', 'revokeToken', 'revokeSessions', 'setSso']);

export function createAccessCheck(kernel: Kernel, options: AccessCheckOptions): AccessCheck {
  const { directory, security, requireTokens } = options;
  const { view, reads, identity, clock, timers, logger } = kernel;
  const refusals = new Refusals(directory, { clock, logger });
  const firstMode = identity.needsTokens === true ? 'tokens' : 'open';
  const gate = new Gate({ access: view.access, firstMode, requireTokens, security, reads, refusals, clock, timers });
  kernel.onApplied((_applied, envelopes) => {
    if (envelopes.some(({ body }) => ENDS_CALLS.has(body.type))) gate.sweep();
  });
  kernel.onReplaced(() => gate.sweep());
  return {
    gate,
    refusals,
    handshakeRefused: (address, reason) => refusals.record({ address, principal: '', method: 'TLS' }, reason),
    stop: () => {
      gate.stop();
      return refusals.written();
    },
  };
}
