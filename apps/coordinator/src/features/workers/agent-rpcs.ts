import { attemptRefFromWire, ballotToWire, heartbeatFromWire, RequestRefusedError } from '@synod/contracts';
import type { Command, CommandReply } from '@synod/jobs';
import { bidi, checkCallerName, messagesOf, resourceExhausted, tryWrite, unary } from '@synod/rpc';
import type { WireHeartbeatRequest } from '@synod/wire';
import { WORK } from '../../api/access/permissions.js';
import { patienceMs } from '../../api/rpc-context.js';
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
  /** For workers that show a token. */
  readonly proposeFor: ProposeFor;
}

/** Session streams at a time, at most; a cluster of three serves 10,000 workers with one coordinator down. */
const MAX_SESSIONS = 10_000;
const RETRY_AFTER_MS = 1_000;

/** AgentService as workers see it. */
export function agentRpcs(modules: AgentRpcModules) {
  return defineRpcs({
    session: {
      permission: WORK,
      handler: sessionHandler(modules),
    },

    heartbeat: {
      permission: WORK,
      handler: bidi((stream, call) => {
        // One that does not read its acknowledgements loses them, and with them its leases.
        const acknowledge: Acknowledge = ({ sequence }, ballot) => {
          const wantedIntervalMs = modules.pace.intervalMs;
          tryWrite(stream, { sequence: String(sequence), leader: ballotToWire(ballot), wantedIntervalMs });
        };
        // Events, and no loop: with thousands of workers an iterator's turns for each message cost as much as all the rest. Nothing waits here.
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
          patienceMs(call.remainingMs),
        );
        return {};
      }),
    },
  });
}

/** An answer would prolong leases of which only the worker's own cluster decides. */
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
      // Before the stream is ended in order: the worker must hear why.
      session.end(error);
    } finally {
      streams -= 1;
      sessions.closed(session);
    }
  });
}
