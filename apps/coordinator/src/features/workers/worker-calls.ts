import type { Command, JobsView, TokenRecord } from '@synod/jobs';
import { checkCallerName, invalidArgument, rpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { callerOf } from '../../api/access/caller.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { AgentSessionModules } from './agent-session.js';

// An agent's certificate names it. A token names no worker: the first session binds the worker's id to it.

/** The highest incarnation keeps a worker's id: one from the far future would keep it long after its token. */
const MAX_AHEAD_MS = 300_000;

/** What the session of this caller works with: with a token, all that it proposes is checked against that. */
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
    // Only a process of the cluster is believed when it says that the cluster is an old copy.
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

/** Refuses a hello under a name that the caller's certificate denies. */
export function checkHello(workerId: string, call: CallContext): void {
  if (callerOf(call)?.token === undefined) checkCallerName(workerId, call);
}

/** Whether a heartbeat counts. One for a worker of another token is dropped, not refused: this replica may not have applied its hello yet. */
export function isOwnHeartbeat(workerId: string, call: CallContext, view: Pick<JobsView, 'worker'>): boolean {
  const { token, endedBy } = callerOf(call) ?? {};
  if (endedBy !== undefined) return false;
  if (token !== undefined) return view.worker(workerId)?.token?.tokenId === token.tokenId;
  checkCallerName(workerId, call);
  return true;
}
