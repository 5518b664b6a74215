import type { SimulatedHost } from '../cluster/host.js';
import type { InjectFault, FaultContext } from './context.js';
import { anyone, leaders, on, present } from './targets.js';

type ProcessKind = 'crash' | 'crashLeader' | 'lossyLeaderCrash' | 'crashAll' | 'pause' | 'unhealthy' | 'crashServer';

export const PROCESS_FAULTS: Readonly<Record<ProcessKind, InjectFault>> = {
  crash: (context) => crash(context, [anyone(context)]),
  crashLeader: (context) => crash(context, leaders(context)),
  crashAll: (context) => crash(context, context.hosts),
  lossyLeaderCrash: lossyCrash,
  pause: (context) => {
    const host = anyone(context, 0.7);
    return on(
      host,
      () => host.pause(),
      () => host.resume(),
    );
  },
  unhealthy: (context) => {
    const host = anyone(context, 0.7);
    return on(
      host,
      () => (host.health.unhealthyReason = context.random.pick(['disk', 'eventLoop'])),
      () => (host.health.unhealthyReason = ''),
    );
  },
  crashServer,
};

export function crash(context: FaultContext, hosts: readonly SimulatedHost[]): (() => void) | undefined {
  const victims = hosts.filter(({ alive }) => alive);
  if (victims.length === 0) return undefined;
  for (const victim of victims) victim.crash();
  for (const victim of victims) context.notice(victim, context.hosts);
  return () => {
    for (const victim of victims) victim.start();
  };
}

/**
 * Crashes a node during a snapshot transfer. The victim is one of three: the sender, so that the transfer must resume
 * from another peer; the leader, while a member installs a snapshot; or the receiver, after it has saved the snapshot
 * but before it has trimmed its log.
 */
function crashServer(context: FaultContext): (() => void) | undefined {
  const { random, hosts } = context;
  const [leader] = leaders(context);
  const installing = hosts.filter(({ isInstalling }) => isInstalling);
  if (leader !== undefined && installing.length > 0 && random.chance(0.5)) return crash(context, [leader]);
  const uncut = hosts.filter(({ alive, checkpointIsAhead }) => alive && checkpointIsAhead);
  if (uncut.length > 0 && random.chance(0.3)) return crash(context, [random.pick(uncut)]);
  const servers = present(context).flatMap(({ transfer }) => transfer.peer ?? []);
  if (servers.length === 0) return undefined;
  const server = random.pick(servers);
  return crash(
    context,
    hosts.filter(({ nodeId }) => nodeId === server),
  );
}

/**
 * Sends the leader a burst of commands, drops most of its outgoing messages, and then crashes it. Some of its accept
 * messages therefore reach few nodes or none.
 */
export function lossyCrash(context: FaultContext): (() => void) | undefined {
  const { clock, random, hosts, network, plan, surge } = context;
  const [victim] = context.named?.alive === true ? [context.named] : leaders(context);
  if (victim === undefined) return undefined;
  const others = hosts.filter((other) => other !== victim);
  for (const other of others) network.setLinkFaults(victim.nodeId, other.nodeId, { ...plan.link, dropRate: 0.6 });
  surge(victim);
  let restart: (() => void) | undefined;
  let repaired = false;
  const restore = (): void => {
    for (const other of others) network.setLinkFaults(victim.nodeId, other.nodeId, plan.link);
  };
  clock.after(random.between(10, 120), () => {
    if (repaired) return;
    restore();
    restart = crash(context, [victim]);
  });
  return () => {
    repaired = true;
    restore();
    restart ??= crash(context, [victim]);
    restart?.();
  };
}
