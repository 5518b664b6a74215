import ConsistentHash from 'consistent-hash';
import HashRing from 'hashring';
import { Ring } from '@synod/hashing';
import type { WeightedNode } from '@synod/hashing';
import { KEY_KINDS, keysOf, lookupRate, loopOver, nodesOf } from './measure-ring.js';
import type { KeyKind, LookUpAll } from './measure-ring.js';

/** One library's lookup rate for one kind of key, compared with Synod's ring in the same rounds. */
export interface PackageFigures {
  readonly name: string;
  readonly keys: KeyKind;
  readonly lookupsPerSecond: number;
  /** The best measured lookup rate of Synod's hash ring, divided by this library's best rate. */
  readonly ringIsFasterBy: number;
}

/** The name of Synod's ring in the results. */
export const OWN_RING = "Synod's ring";

const WORKERS = 1_000;
/** The default number of virtual nodes in Synod's ring. */
const VIRTUAL_NODES = 128;
const KEYS = 20_000;
/**
 * How long each library is measured before the next one takes its turn. Turns are short, so that other load on the
 * machine affects all libraries equally.
 */
const TURN_MS = 60;
const TURNS_OF_ROUND = 5;

interface Library {
  readonly name: string;
  readonly lookUpAll: LookUpAll;
}

/**
 * Compares Synod's ring with npm's consistent hashing packages, using the same numbers of workers and virtual nodes.
 */
export function comparePackages(rounds: number): PackageFigures[] {
  const nodes = nodesOf(WORKERS);
  const libraries = [ownRing(nodes), hashring(nodes), consistentHash(nodes)];
  return KEY_KINDS.flatMap((kind) => compare(kind, libraries, rounds));
}

function compare(kind: KeyKind, libraries: readonly Library[], rounds: number): PackageFigures[] {
  const keys = keysOf(KEYS, kind);
  const best = new Map<string, number>();
  for (let turn = 0; turn < rounds * TURNS_OF_ROUND; turn += 1) {
    for (const { name, lookUpAll } of libraries) {
      best.set(name, Math.max(best.get(name) ?? 0, lookupRate(lookUpAll, keys, TURN_MS)));
    }
  }
  const ofRing = best.get(OWN_RING) as number;
  return Array.from(best, ([name, lookupsPerSecond]) => ({
    name,
    keys: kind,
    lookupsPerSecond,
    ringIsFasterBy: ofRing / lookupsPerSecond,
  }));
}

function ownRing(nodes: readonly WeightedNode[]): Library {
  return { name: OWN_RING, lookUpAll: loopOver(new Ring({ virtualNodes: VIRTUAL_NODES }, nodes)) };
}

function hashring(nodes: readonly WeightedNode[]): Library {
  // Give this library as many virtual nodes as Synod's ring has. Shrink its lookup cache to one entry, so that the
  // benchmark measures real lookups. The library doesn't accept a cache size of 0.
  const settings = { 'max cache size': 1, 'vnode count': VIRTUAL_NODES, replicas: 1 };
  const weights = Object.fromEntries(nodes.map(({ nodeId }) => [nodeId, { weight: 1, vnodes: VIRTUAL_NODES }]));
  const ring = new HashRing(weights, 'md5', settings);
  return { name: 'hashring 3.2.0', lookUpAll: loopOver({ owner: (key) => ring.get(key) }) };
}

function consistentHash(nodes: readonly WeightedNode[]): Library {
  const ring = new ConsistentHash({ range: 10_000_019, weight: VIRTUAL_NODES });
  for (const { nodeId } of nodes) ring.add(nodeId, VIRTUAL_NODES);
  return { name: 'consistent-hash 1.2.2', lookUpAll: loopOver({ owner: (key) => ring.get(key) }) };
}
