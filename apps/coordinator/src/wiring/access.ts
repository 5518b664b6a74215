import type { Clock, Logger, Timers } from '@synod/base';
import type { RpcSecurity } from '@synod/rpc';
import { Gate } from '../api/access/gate.js';
import { Refusals } from '../api/access/refusals.js';
import { LeaderLoop } from '../kernel/leadership/leader-loop.js';
import type { Replication } from '../kernel/replica/replication.js';

export interface AccessModules {
  readonly replication: Replication;
  /** As the group was when this member came into it. */
  readonly needsTokens: boolean;
  readonly directory: string;
  readonly security: RpcSecurity;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

export interface Access {
  readonly gate: Gate;
  readonly refusals: Refusals;
  readonly handshakeRefused: (address: string, reason: string) => void;
  stop(): Promise<void>;
}

/** Until the feature level has risen, a new group refuses the command. */
const TRY_AGAIN_MS = 100;

/** The gate, kept up to date with the log. */
export function buildAccess(modules: AccessModules): Access {
  const { state, reads, board } = modules.replication;
  const refusals = new Refusals(modules.directory, modules);
  const gate = new Gate({
    ...modules,
    reads,
    refusals,
    access: state.view.access,
    firstMode: modules.needsTokens ? 'tokens' : 'open',
  });
  state.onApplied((_applied, envelopes) => {
    if (envelopes.some(({ body }) => body.type === 'setAccess' || body.type === 'revokeToken')) gate.sweep();
  });
  state.onReplaced(() => gate.sweep());
  const founding = new LeaderLoop(() => writeFirstMode(modules), modules);
  board.onChange(({ serving }) => {
    if (serving) founding.lead();
    else founding.yield();
  });
  return {
    gate,
    refusals,
    handshakeRefused: (address, reason) => refusals.record({ address, principal: '', method: 'TLS' }, reason),
    stop: () => {
      founding.yield();
      gate.stop();
      return refusals.written();
    },
  };
}

/** That a group was founded with tokens goes into its state, and so into its backups. */
function writeFirstMode({ replication, needsTokens }: AccessModules): number | Promise<number> {
  if (!needsTokens || replication.state.view.access.mode() !== undefined) return Infinity;
  const later = (): number => TRY_AGAIN_MS;
  return replication.propose({ type: 'setAccess', mode: 'tokens', unlessSet: true }).then(later, later);
}
