import type { SimulatedHost } from '../cluster/host.js';
import type { FaultContext } from './context.js';

/** Hosts that are still part of the cluster. */
export function present({ hosts }: FaultContext): SimulatedHost[] {
  return hosts.filter(({ out }) => !out);
}

/** Returns the hosts that believe they are the leader. This can include deposed leaders. */
export function leaders({ hosts }: FaultContext): SimulatedHost[] {
  return hosts.filter(({ leads }) => leads);
}

/**
 * Picks the host to inject a fault into. If the fault plan names a node, picks that one. Otherwise picks the leader
 * with probability `leaderChance`, or else a random host.
 */
export function anyone(context: FaultContext, leaderChance = 0.3): SimulatedHost {
  const { named, random } = context;
  const [leader] = leaders(context);
  const drawn = random.pick(present(context));
  if (named !== undefined) return named;
  return leader !== undefined && random.chance(leaderChance) ? leader : drawn;
}

/**
 * Injects a fault into a running host by calling `begin`. Returns `end`, the function that repairs the fault. If the
 * host is down, does nothing and returns undefined.
 */
export function on(host: SimulatedHost, begin: () => void, end: () => void): (() => void) | undefined {
  if (!host.alive) return undefined;
  begin();
  return end;
}

/** Picks a host whose disk can be damaged without exceeding what the cluster tolerates. Undefined if there is none. */
export function victim(context: FaultContext): SimulatedHost | undefined {
  const { durability, random, named } = context;
  if (named !== undefined) return durability.mayImpair(named.nodeId) ? named : undefined;
  const possible = present(context).filter(({ genuine, nodeId }) => genuine && durability.mayImpair(nodeId));
  return possible.length === 0 ? undefined : random.pick(possible);
}
