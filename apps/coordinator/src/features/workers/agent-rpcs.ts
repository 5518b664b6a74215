import { attemptRefFromWire, ballotToWire, heartbeatFromWire, RequestRefusedError } from '@synod/contracts';
import type { Command, CommandReply } from '@synod/jobs';
import { bidi, checkCallerName, messagesOf, resourceExhausted, tryWrite, unary } from '@synod/rpc';
import type { WireHeartbeatRequest } from '@synod/wire';
import { WORK } from '../../api/access/permissions.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { RpcHandlers } from '../../api/rpc.js';
import { AgentSession } from './agent-session.js';
import type { AgentSessionModules } from './agent-session.js';
import type { AgentSessions } from './agent-sessions.js';
import type { Acknowledge, HeartbeatHub } from './heartbeat-hub.js';
import type { HeartbeatPace } from './heartbeat-pace.js';
import { checkHello, isOwnHeartbeat, sessionModulesFor } from './worker-calls.js';

export interface AgentRpcModules {
  readonly session: AgentSessionModules;
  readonly sessions: AgentSessions;
  readonly heartbeats: HeartbeatHub;
  readonly pace: HeartbeatPace;
  readonly propose: (command: Command, timeoutMs: number) => Promise<CommandReply>;
  /** Proposes on behalf of a worker that authenticates with a token. */
  readonly proposeFor: ProposeFor;
}

/** The most concurrent session streams. A cluster of three can serve 10,000 workers with one coordinator down. */
const MAX_SESSIONS = 10_000;
const RETRY_AFTER_MS = 1_000;

/** The RPCs of AgentService, which workers call. */
export function agentRpcs(modules: AgentRpcModules) {
  return defineRpcs({
    session: {
      permission: WORK,
      handler: sessionHandler(modules),
    },

    heartbeat: {
      permission: WORK,
      handler: bidi((stream, call) => {
        // If a worker doesn't read its acknowledgements, they are dropped and its leases expire.
        const acknowledge: Acknowledge = ({ sequence }, ballot) => {
          const wantedIntervalMs = modules.pace.intervalMs;
          tryWrite(stream, { sequence: String(sequence), leader: ballotToWire(ballot), wantedIntervalMs });
        };
        // Use events rather than an async iterator: with thousands of workers, the iterator's overhead per message
        // would double the cost. The handler never has to wait.
        stream.on('data', (request: WireHeartbeatRequest) => {
          try {
            const isOwn = isOwnHeartbeat(request.workerId, call, modules.session.view);
            checkCluster(request, modules.session.clusterId);
            if (isOwn) modules.heartbeats.received(heartbeatFromWire(request), acknowledge);
          } catch (error) {
            call.fail(error);
          }
        });
        stream.on('error', () => undefined);
        stream.on('end', () => stream.end());
      }),
    },

    reportGuardEnded: {
      permission: { ...WORK, roles: [] },
      handler: unary(async ({ workerId, incarnation, ended }, call) => {
        const worker = heartbeatFromWire({ workerId, incarnation, sequence: '0' });
        checkCallerName(workerId, call);
        ended.forEach((ref) => attemptRefFromWire(ref));
        const { workerId: id } = worker;
        await modules.propose(
          { type: 'closeWorker', workerId: id, incarnation: worker.incarnation, cause: 'guardEnded' },
          leaderWaitMs(call.remainingMs),
        );
        return {};
      }),
    },
  });
}

/**
 * Refuses a heartbeat meant for another cluster. Acknowledging it would extend leases that only that cluster may
 * extend.
 */
function checkCluster({ clusterId }: WireHeartbeatRequest, own: string): void {
  if (clusterId !== '' && clusterId !== own) throw new RequestRefusedError({ code: 'wrongCluster', clusterId: own });
}

function sessionHandler({ sessions, session: shared, proposeFor }: AgentRpcModules): RpcHandlers['session'] {
  let streams = 0;
  return bidi(async (stream, call) => {
    if (streams >= MAX_SESSIONS) {
      throw resourceExhausted(
        'TOO_MANY_SESSIONS',
        'this coordinator has reached its limit of worker sessions',
        RETRY_AFTER_MS,
      );
    }
    streams += 1;
    const session = new AgentSession(
      {
        get unsent() {
          return stream.writableLength;
        },
        write: (response) => stream.writable && stream.write(response),
        end: () => stream.end(),
        fail: (error) => {
          call.fail(error);
        },
      },
      sessionModulesFor(call, shared, proposeFor),
    );
    try {
      for await (const request of messagesOf(stream)) {
        if (request.hello) checkHello(request.hello.workerId, call);
        await session.receive(request);
      }
    } catch (error) {
      // End with the error before `sessions.closed` ends the stream normally, so that the worker learns the reason.
      session.end(error);
    } finally {
      streams -= 1;
      sessions.closed(session);
    }
  });
}
