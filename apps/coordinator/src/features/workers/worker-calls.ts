import type { Command, JobsView, TokenRecord } from '@synod/jobs';
import { checkCallerName, invalidArgument, rpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { callerOf } from '../../api/access/caller.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { AgentSessionModules } from './agent-session.js';

// An agent's certificate contains its worker id. A token doesn't, so the first session binds the worker id to the
// token.

/**
 * A worker's incarnation is its start time, and may be at most this far in the future. A worker id belongs to the
 * process with the highest incarnation. A start time in the far future would therefore block the id long after the
 * caller's token has expired.
 */
const MAX_AHEAD_MS = 300_000;

/**
 * Returns the session dependencies for one caller. If the caller uses a token, every proposal is checked against that
 * token.
 */
export function sessionModulesFor(
  call: CallContext,
  shared: AgentSessionModules,
  propose: ProposeFor,
): AgentSessionModules {
  return {
    coordinatorId: shared.coordinatorId,
    clusterId: shared.clusterId,
    base: shared.base,
    view: shared.view,
    logger: shared.logger,
    readPoint: shared.readPoint,
    opened: shared.opened,
    propose: async (command, timeoutMs) => {
      const { token, endedBy } = callerOf(call) ?? {};
      if (endedBy !== undefined) throw endedBy;
      return token === undefined
        ? shared.propose(command, timeoutMs)
        : propose(boundTo(token, command), { sheddable: false, timeoutMs }, call);
    },
    // Ignore a token holder's claim that the cluster is outdated. Only the cluster's own processes are trusted with
    // that.
    foundOutdated: (...found) => {
      if (callerOf(call)?.token === undefined) shared.foundOutdated(...found);
    },
  };
}

function boundTo(token: TokenRecord, command: Command): Command {
  if (command.type !== 'openAgentSession') return command;
  const { worker } = command;
  if (worker.runsExec || worker.runsHttp) {
    throw rpcError(
      'PERMISSION_DENIED',
      'WRONG_ROLE',
      'A token is for handlers. An agent needs its certificate, or the cluster key.',
    );
  }
  if (worker.incarnation > Date.now() + MAX_AHEAD_MS) {
    throw invalidArgument([
      {
        field: 'hello.incarnation',
        description:
          'is the worker’s start time in Unix milliseconds, but is in the future: correct the worker’s clock',
      },
    ]);
  }
  return { ...command, worker: { ...worker, token: { tokenId: token.tokenId, queues: token.queues } } };
}

/** Refuses a Hello whose worker id doesn't match the caller's certificate. */
export function checkHello(workerId: string, call: CallContext): void {
  if (callerOf(call)?.token === undefined) checkCallerName(workerId, call);
}

/**
 * Whether the caller may send heartbeats for this worker. A token's heartbeat for a worker that isn't bound to that
 * token is dropped rather than refused, because this replica may not have applied the worker's Hello yet.
 */
export function isOwnHeartbeat(workerId: string, call: CallContext, view: Pick<JobsView, 'worker'>): boolean {
  const { token, endedBy } = callerOf(call) ?? {};
  if (endedBy !== undefined) return false;
  if (token !== undefined) return view.worker(workerId)?.token?.tokenId === token.tokenId;
  checkCallerName(workerId, call);
  return true;
}
