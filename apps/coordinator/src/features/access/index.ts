import { callUnary } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { AccessCheck } from '../../api/access/access-check.js';
import { canAuthenticateProcesses } from '../../api/access/access-options.js';
import type { Permissions } from '../../api/access/permissions.js';
import { relayedMetadata } from '../../api/relayed.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import { accessRpcs } from './access-rpcs.js';

export interface AccessOptions {
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
  readonly accessCheck: Pick<AccessCheck, 'gate' | 'refusals'>;
  /** The permissions of all features. Don't call this before all features have been created. */
  readonly permissions: () => Permissions;
  readonly transport: Pick<Transport, 'accessClient'>;
  readonly directory: string;
  readonly security: RpcSecurity;
}

/** How long this coordinator waits when it asks another coordinator for its list of callers that were denied access. */
const REPORT_DEADLINE_MS = 1_000;
/** The delay before the `setAccess` command is proposed again, if the mode is still not recorded. */
const RETRY_MS = 100;

/** Implements token management, the access mode and the audit log. Individual calls are authorized in `api/access`. */
export function accessFeature(kernel: Kernel, options: AccessOptions) {
  const { propose, findJob, accessCheck, permissions, transport, directory, security } = options;
  const { view, reads, members, clock } = kernel;
  return {
    rpcs: accessRpcs({
      coordinatorId: kernel.identity.nodeId,
      view,
      reads,
      propose,
      findJob,
      permissions,
      directory,
      gate: accessCheck.gate,
      refusals: accessCheck.refusals,
      wallMs: () => clock.wallMs(),
      canAuthenticateProcesses: () => canAuthenticateProcesses(security),
      peerIds: () => members.otherIds,
      reportOf: (id) => {
        const callOptions = { deadlineMs: REPORT_DEADLINE_MS, metadata: relayedMetadata() };
        return callUnary(transport.accessClient(id), 'getAccessReport', {}, callOptions);
      },
    }),
    leaderTasks: [{ runsWhileHeld: true, loops: [new LeaderLoop(() => recordMode(kernel, accessCheck.gate), kernel)] }],
  } satisfies Feature;
}

/**
 * A coordinator can require tokens because it founded its cluster that way, or because it has `--require-tokens`. This
 * copies that setting into the replicated state, so that it lasts and backups include it. Returns the number of
 * milliseconds until this function should be called again.
 */
function recordMode({ view, propose }: Kernel, gate: AccessCheck['gate']): number | Promise<number> {
  if (gate.mode === 'open' || view.access.mode() === 'tokens') return Infinity;
  const later = (): number => RETRY_MS;
  return propose({ type: 'setAccess', mode: 'tokens', unlessSet: !gate.alwaysRequiresTokens }).then(later, later);
}
