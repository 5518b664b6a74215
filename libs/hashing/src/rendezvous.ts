import { avalanche, murmur3 } from './murmur3.js';
import { compareIds } from './ring.js';

const KEY_SEED = 0x3c6ef372;
const NODE_SEED = 0x1f83d9ab;

/**
 * Ranks the nodes for a key by rendezvous hashing (Thaler and Ravishankar 1998). Each node's score is a hash of the key
 * and the node's id, and the highest score comes first. Adding or removing a node doesn't reorder the others. Each call
 * computes a hash for every node, so use it only for small sets of nodes.
 */
export function rendezvousOrder(key: string, nodeIds: readonly string[]): string[] {
  const keyHash = murmur3(key, KEY_SEED);
  const bids = nodeIds.map((nodeId) => ({ nodeId, bid: avalanche(keyHash ^ murmur3(nodeId, NODE_SEED)) }));
  bids.sort((left, right) => right.bid - left.bid || compareIds(left.nodeId, right.nodeId));
  return bids.map(({ nodeId }) => nodeId);
}
