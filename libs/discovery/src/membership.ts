import type { NodeRecord } from '@synod/jobs';
import { NODE_KINDS } from './node-store.js';
import type { NodeKind } from './node-store.js';

interface Watcher {
  readonly kind: NodeKind | undefined;
  readonly listener: (nodes: readonly NodeRecord[]) => void;
  /** The JSON of the membership last sent to this watcher, or undefined before the first notification. */
  lastSent: string | undefined;
}

/** Holds the last known nodes of each kind, and notifies watchers only when the nodes really change. */
export class Membership {
  private readonly byKind = new Map<NodeKind, readonly NodeRecord[]>();
  private readonly watchers = new Set<Watcher>();

  /** Replaces the nodes of one kind. */
  setKind(kind: NodeKind, nodes: readonly NodeRecord[]): void {
    this.byKind.set(kind, newestOfEach(nodes.filter((node) => node.kind === kind)));
    this.notifyAll();
  }

  /** Replaces all nodes. */
  setAll(nodes: readonly NodeRecord[]): void {
    for (const kind of NODE_KINDS) this.byKind.set(kind, newestOfEach(nodes.filter((node) => node.kind === kind)));
    this.notifyAll();
  }

  nodes(kind: NodeKind | undefined): readonly NodeRecord[] {
    if (kind !== undefined) return this.byKind.get(kind) ?? [];
    return newestOfEach(NODE_KINDS.flatMap((each) => this.byKind.get(each) ?? []));
  }

  find(nodeId: string): NodeRecord | undefined {
    const ofKinds = NODE_KINDS.map((kind) => this.nodes(kind).find((node) => node.nodeId === nodeId));
    return newestOfEach(ofKinds.filter((node) => node !== undefined))[0];
  }

  watch(kind: NodeKind | undefined, listener: (nodes: readonly NodeRecord[]) => void): () => void {
    const watcher: Watcher = { kind, listener, lastSent: undefined };
    this.watchers.add(watcher);
    this.notify(watcher);
    return () => this.watchers.delete(watcher);
  }

  unwatchAll(): void {
    this.watchers.clear();
  }

  private known(kind: NodeKind | undefined): boolean {
    return kind === undefined ? NODE_KINDS.every((each) => this.byKind.has(each)) : this.byKind.has(kind);
  }

  private notifyAll(): void {
    for (const watcher of [...this.watchers]) if (this.watchers.has(watcher)) this.notify(watcher);
  }

  private notify(watcher: Watcher): void {
    if (!this.known(watcher.kind)) return;
    const nodes = this.nodes(watcher.kind);
    const text = JSON.stringify(nodes);
    if (text === watcher.lastSent) return;
    watcher.lastSent = text;
    watcher.listener(nodes);
  }
}

/**
 * Keeps, for each node id, the record with the highest incarnation (restart number), or the last one in a tie. Sorts by
 * node id.
 */
export function newestOfEach(nodes: readonly NodeRecord[]): readonly NodeRecord[] {
  const newest = new Map<string, NodeRecord>();
  for (const node of nodes) {
    const known = newest.get(node.nodeId);
    if (known === undefined || node.incarnation >= known.incarnation) newest.set(node.nodeId, node);
  }
  return [...newest.values()].map(canonical).sort((left, right) => (left.nodeId < right.nodeId ? -1 : 1));
}

/** Copies a record with its fields and labels in a fixed order, so that equal records produce identical JSON. */
function canonical(node: NodeRecord): NodeRecord {
  const labels = Object.fromEntries(Object.entries(node.labels).sort(([left], [right]) => (left < right ? -1 : 1)));
  const { nodeId, kind, address, incarnation, capacity, version, ttlMs } = node;
  return { nodeId, kind, address, incarnation, labels, capacity, version, ttlMs };
}

/** Whether two node records have equal contents. */
export function sameNode(left: NodeRecord, right: NodeRecord): boolean {
  return JSON.stringify(canonical(left)) === JSON.stringify(canonical(right));
}
