import type { Command, JobsView } from '@synod/jobs';
import { checkSpeaksAs, rpcError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { callerOf } from './caller.js';

// An agent's certificate names it. A token names no worker: the first session binds the worker's id to it.

/** The command of a session, as this caller may have it proposed. */
export function commandOfWorker(command: Command, call: CallContext): Command {
  const { token, endedBy } = callerOf(call) ?? {};
  if (endedBy !== undefined) throw endedBy;
  if (command.type !== 'openAgentSession' || token === undefined) return command;
  const { worker } = command;
  if (worker.runsExec || worker.runsHttp) {
    throw rpcError(
      'PERMISSION_DENIED',
      'WRONG_ROLE',
      'A token is for handlers. An agent needs its certificate, or the cluster key.',
    );
  }
  return { ...command, worker: { ...worker, token: { tokenId: token.tokenId, queues: token.queues } } };
}

/** Refuses a hello under a name that the caller's certificate denies. */
export function checkHello(workerId: string, call: CallContext): void {
  if (callerOf(call)?.token === undefined) checkSpeaksAs(workerId, call);
}

/** Whether a heartbeat counts. One for a worker of another token is dropped, not refused: this replica may not have applied its hello yet. */
export function isOwnHeartbeat(workerId: string, call: CallContext, view: Pick<JobsView, 'worker'>): boolean {
  const { token, endedBy } = callerOf(call) ?? {};
  if (endedBy !== undefined) return false;
  if (token !== undefined) return view.worker(workerId)?.token?.tokenId === token.tokenId;
  checkSpeaksAs(workerId, call);
  return true;
}
