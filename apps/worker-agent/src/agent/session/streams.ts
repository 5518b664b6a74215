import type { Logger } from '@synod/base';
import { systemTimers as timers } from '@synod/observability';
import { callOnOwnConnection, connect, Heartbeats, LogPusher } from '@synod/rpc';
import type { CoordinatorAddresses, RpcSecurity, WorkerSession } from '@synod/rpc';
import { services } from '@synod/wire';
import { hostLoad } from '../../shared/platform/host-load.js';
import { hostClock as clock, messageOf } from '../../shared/platform/platform.js';
import type { DataDirectory } from '../../shared/storage/data-directory.js';
import type { WorkerAgent } from '../assignments/worker-agent.js';
import { FileLogReading } from '../output/log-reading.js';

// Beside its session, a worker has one stream for heartbeats, and one for each reader of an attempt's output.

export function heartbeatsOf(
  worker: { readonly workerId: string; readonly incarnation: number },
  agent: WorkerAgent,
  coordinators: CoordinatorAddresses,
  { security, log, session }: { readonly security: RpcSecurity; readonly log: Logger; session: () => WorkerSession },
): Heartbeats {
  return new Heartbeats(worker, {
    clock,
    timers,
    coordinators,
    onAcknowledged: (sentAtMs: number) => agent.heard(sentAtMs),
    load: () => ({ running: agent.running, ...hostLoad() }),
    shortestLeaseMs: () => agent.shortestLeaseMs,
    connect: (address) => connect(services.AgentService, address, security, { ownConnection: true, keepalive: false }),
    onStranded: (silent, answering) => session().leave(silent, answering),
    onInterrupted: (error, address) => log.warn({ address, error: messageOf(error) }, 'heartbeats interrupted'),
    onResumed: (address) => log.info({ address }, 'heartbeats resumed'),
  });
}

export function logPusher(agent: WorkerAgent, security: RpcSecurity, directory: DataDirectory, log: Logger): LogPusher {
  return new LogPusher({
    read: (request) => new FileLogReading(request, { timers, directory, isActive: (key) => agent.isActive(key) }),
    open: (address, over) =>
      callOnOwnConnection(services.AgentService, address, security, (client) => client.pushLogs(over)),
    onFailure: ({ tailId }, error) => log.warn({ tailId, error: messageOf(error) }, 'a reader did not get a log'),
  });
}
