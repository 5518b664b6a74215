import { assert } from '@synod/base';
import { count } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { nodeRecord } from '../../records/workers/worker.js';
import type { NodeRecord } from '../../records/workers/worker.js';
import { compareText } from '../../../collections/compare.js';
import { Row } from '../../rows/rows.js';
import type { RowKind, RowTable } from '../../rows/rows.js';

const nodeRow = record({ node: nodeRecord, registeredOrder: count });
export type NodeRow = ValueOf<typeof nodeRow>;

export class NodeEntry extends Row {
  constructor(
    public node: NodeRecord,
    public registeredOrder: number,
  ) {
    super();
  }
}

export const NODE_ROWS: RowKind<NodeEntry, NodeRow> = {
  letter: 'n',
  shape: nodeRow,
  valueOf: ({ node, registeredOrder }) => ({ node, registeredOrder }),
  rowsPerPage: 16,
};

/**
 * The built-in list of registered nodes. It is used only for discovery: removing a worker from this list never causes
 * its attempts to be declared lost.
 */
export class NodeTable {
  private readonly byId = new Map<string, NodeEntry>();

  constructor(
    private readonly maxNodes: number,
    private readonly rows: RowTable<NodeEntry>,
  ) {}

  get size(): number {
    return this.byId.size;
  }

  get(nodeId: string): NodeRecord | undefined {
    return this.byId.get(nodeId)?.node;
  }

  /**
   * Adds or replaces a node. If the table was full, returns the node that was dropped to make room. That is the oldest
   * registration: of the most numerous kind of node if `isFair`, and otherwise of all.
   */
  set(node: NodeRecord, order: number, isFair: boolean): NodeRecord | undefined {
    const known = this.byId.get(node.nodeId);
    if (known !== undefined) {
      known.node = node;
      known.registeredOrder = order;
      this.rows.change(known);
      return undefined;
    }
    const dropped = this.byId.size >= this.maxNodes ? this.registeredLongestAgo(isFair) : undefined;
    if (dropped !== undefined) this.remove(dropped.nodeId);
    const entry = new NodeEntry(node, order);
    this.byId.set(node.nodeId, entry);
    this.rows.add(entry);
    return dropped;
  }

  /** Restores a node from a checkpoint. Returns undefined if the node already exists. */
  restore({ node, registeredOrder }: NodeRow): NodeEntry | undefined {
    if (this.byId.has(node.nodeId)) return undefined;
    const entry = new NodeEntry(node, registeredOrder);
    this.byId.set(node.nodeId, entry);
    return entry;
  }

  remove(nodeId: string): void {
    const entry = this.byId.get(nodeId);
    assert(entry !== undefined, 'node to remove is there', () => nodeId);
    this.byId.delete(nodeId);
    this.rows.remove(entry);
  }

  records(): readonly NodeRecord[] {
    const nodes = [...this.byId.values()].map((entry) => entry.node);
    return nodes.sort((left, right) => compareText(left.nodeId, right.nodeId));
  }

  private registeredLongestAgo(isFair: boolean): NodeRecord {
    const counts = { coordinator: 0, registry: 0, worker: 0 };
    for (const { node } of this.byId.values()) counts[node.kind] += 1;
    const most = Math.max(...Object.values(counts));
    let oldest: NodeEntry | undefined;
    for (const entry of this.byId.values()) {
      if (isFair && counts[entry.node.kind] < most) continue;
      if (oldest === undefined || entry.registeredOrder < oldest.registeredOrder) oldest = entry;
    }
    assert(oldest !== undefined, 'there is a node to drop');
    return oldest.node;
  }
}
