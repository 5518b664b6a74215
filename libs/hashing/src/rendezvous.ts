import { avalanche, murmur3 } from './murmur3.js';
import { compareIds } from './ring.js';

const KEY_SEED = 0x3c6ef372;
const NODE_SEED = 0x1f83d9ab;

/**
 * Orders nodes by the key's preference, using rendezvous hashing (Thaler and Ravishankar 1998): each node bids a hash
 * of the key and its id, and the highest bid comes first. Adding or removing a node doesn't reorder the others. Every
 * call hashes every node, so it suits small sets.
 */
export function rendezvousOrder(key: string, nodeIds: readonly string[]): string[] {
  const keyHash = murmur3(key, KEY_SEED);
  const bids = nodeIds.map((nodeId) => ({ nodeId, bid: avalanche(keyHash ^ murmur3(nodeId, NODE_SEED)) }));
  bids.sort((left, right) => right.bid - left.bid || compareIds(left.nodeId, right.nodeId));
  return bids.map(({ nodeId }) => nodeId);
}
