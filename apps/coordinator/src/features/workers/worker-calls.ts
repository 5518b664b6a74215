import type { Command, JobsView, TokenRecord } from '@synod/jobs';
import { apiError, invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { callerOf, checkWorkerName, maySee } from '../../api/access/caller.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { AgentSessionModules } from './agent-session.js';
import { podNamePrefix } from './pod-names.js';

// The checks in this file keep a caller from posing as another worker. A caller with a certificate may use only the
// worker id in that certificate. An access token names no worker, so a worker id is tied to the token that first opens
// a session with it. A pod's credential is only for the worker id that is the pod's name.

/**
 * How far in the future a worker's start time (its `incarnation`) may be. When two processes use the same worker id,
 * the one with the later start time wins. Without this limit, a caller could claim a start time in the far future, and
 * block the worker id long after its access token has expired.
 */
const MAX_AHEAD_MS = 300_000;

/**
 * The user agents of the releases whose agents, launchers and TypeScript workers misread today's assignments, or don't
 * report a pod's disruption. The `version` in Hello can't tell, because a user's own worker has its own numbering.
 */
const UNSUPPORTED_USER_AGENT = /^synod-js\/0\.[4-6]\./;

/**
 * Returns the dependencies for a worker's session, bound to the caller that opened it. If the caller authenticated with
 * an access token, every command that the session proposes is checked against that token's permissions.
 */
export function sessionModulesFor(
  call: CallContext,
  shared: AgentSessionModules,
  propose: ProposeFor,
): AgentSessionModules {
  return {
    ...shared,
    maySee: (queue) => callerOf(call)?.pod === undefined && maySee(call, queue),
    propose: async (command, timeoutMs) => {
      const { token, pod, endedBy } = callerOf(call) ?? {};
      if (endedBy !== undefined) throw endedBy;
      if (pod !== undefined) return shared.propose(commandOfPod(command), timeoutMs);
      if (token === undefined) return shared.propose(command, timeoutMs);
      const mayWait = shared.mayWait?.(command) ?? false;
      return propose(boundTo(token, command), { sheddable: false, timeoutMs, mayWait }, call);
    },
    // A worker's first message can reveal that this cluster has lost recent state. The holder of an access token could
    // forge such a message, and so could a job in a pod. So ignore this evidence from both.
    foundOutdated: (...found) => {
      const { token, pod } = callerOf(call) ?? {};
      if (token === undefined && pod === undefined) shared.foundOutdated(...found);
    },
  };
}

/** The job can read its pod's credential. So a pod can only claim its attempt, report on it, and leave. */
function commandOfPod(command: Command): Command {
  if (command.type === 'reportAttempts' || command.type === 'closeWorker') return command;
  if (command.type !== 'openAgentSession') {
    throw apiError('WRONG_ROLE', 'A pod can only run its attempt, and report on it.');
  }
  const { workerId, incarnation, host } = command.worker;
  return { type: 'claimPod', workerId, incarnation, host };
}

function boundTo(token: TokenRecord, command: Command): Command {
  if (command.type !== 'openAgentSession') return command;
  const { worker } = command;
  if (worker.runsExec || worker.runsHttp || worker.launcher) {
    throw apiError('WRONG_ROLE', 'A token is for handlers. An agent needs its certificate, or the cluster key.');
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

/**
 * Checks the first message (Hello) of a worker's session. Throws if its worker id doesn't match the caller's
 * certificate or credential, or if the worker is too old.
 */
export function checkHello(workerId: string, call: CallContext, cluster: AgentSessionModules): void {
  checkWorkerName(workerId, call);
  if (call.metadata.get('user-agent').some((agent) => UNSUPPORTED_USER_AGENT.test(agent.toString()))) {
    throw apiError('WORKER_TOO_OLD', `Worker ${workerId} is too old for this cluster: upgrade it to 0.8 or later.`);
  }
  const prefix = podNamePrefix(cluster.firstClusterId ?? cluster.clusterId);
  if (callerOf(call)?.pod !== undefined || !workerId.startsWith(prefix)) return;
  throw apiError('OTHER_NAME', `Worker ids that begin with ${prefix} are for pods: choose another.`);
}

/**
 * True if the caller may send heartbeats for this worker. A caller with an access token must use the same token that
 * opened the worker's session. On a mismatch, the heartbeat is dropped without an error, because this replica may just
 * not have applied the log entry that opened the session yet.
 */
export function isOwnHeartbeat(workerId: string, call: CallContext, view: Pick<JobsView, 'worker'>): boolean {
  const { token, endedBy } = callerOf(call) ?? {};
  if (endedBy !== undefined) return false;
  if (token !== undefined) return view.worker(workerId)?.token?.tokenId === token.tokenId;
  checkWorkerName(workerId, call);
  return true;
}
