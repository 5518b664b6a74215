import type { SimulatedHost } from '../cluster/host.js';
import type { InjectFault, FaultContext } from './context.js';
import { anyone, leaders } from './targets.js';

type NetworkKind = 'isolate' | 'isolateLeader' | 'split' | 'oneWay' | 'hub' | 'chain' | 'clog';
type Link = readonly [SimulatedHost, SimulatedHost];

export const NETWORK_FAULTS: Readonly<Record<NetworkKind, InjectFault>> = {
  isolate: (context) => cutOff(context, [anyone(context)]),
  isolateLeader: (context) => cutOff(context, leaders(context)),
  split: (context) => {
    const { hosts, random } = context;
    return cutOff(context, random.shuffle(hosts).slice(0, Math.ceil(hosts.length / 2)));
  },
  oneWay: (context) => {
    const host = anyone(context);
    const rest = others(context, [host]);
    return cut(context, pairs([host], context.random.chance(0.5) ? rest : rest.slice(0, 1)));
  },
  /**
   * Cuts every network link except those of one node, the hub, so that the other nodes can reach only the hub. The
   * OmniPaxos paper describes two such scenarios, "quorum loss" and "constrained election".
   */
  hub: (context) => {
    const rest = others(context, [anyone(context)]);
    return cutBothWays(context, pairs(rest, rest));
  },
  chain: (context) => {
    const order = context.random.shuffle(context.hosts);
    const far = pairs(order, order).filter(([left, right]) => Math.abs(order.indexOf(left) - order.indexOf(right)) > 1);
    return cut(context, far);
  },
  clog: (context) => {
    const host = anyone(context);
    const { network } = context;
    const links = pairs([host], others(context, [host]));
    if (links.length === 0) return undefined;
    for (const [from, to] of links) network.clog(from.nodeId, to.nodeId);
    return () => restoreLinks(context, links);
  },
};

/** Partitions the hosts in `side` from all other hosts. */
export function cutOff(context: FaultContext, side: readonly SimulatedHost[]): (() => void) | undefined {
  return cutBothWays(context, pairs(side, others(context, side)));
}

function others({ hosts }: FaultContext, those: readonly SimulatedHost[]): SimulatedHost[] {
  return hosts.filter((host) => !those.includes(host));
}

function pairs(left: readonly SimulatedHost[], right: readonly SimulatedHost[]): Link[] {
  return left.flatMap((from) => right.filter((to) => to !== from).map((to): Link => [from, to]));
}

function cutBothWays(context: FaultContext, links: readonly Link[]): (() => void) | undefined {
  return cut(context, [...links, ...links.map(([from, to]): Link => [to, from])]);
}

function cut(context: FaultContext, links: readonly Link[]): (() => void) | undefined {
  if (links.length === 0) return undefined;
  for (const [from, to] of links) {
    context.network.cut(from.nodeId, to.nodeId);
    context.notice(from, [to]);
  }
  return () => restoreLinks(context, links);
}

function restoreLinks({ network }: FaultContext, links: readonly Link[]): void {
  for (const [from, to] of links) network.restoreLink(from.nodeId, to.nodeId);
}
