import { formatLanes } from '../record-declarations/hash-lanes.js';
import type { HashLanes } from '../record-declarations/hash-lanes.js';

/**
 * The version number that prefixes each state hash. Increase it whenever the same state would get a different hash, for
 * example after a change to the field order or the hash function. Hashes written by the first release have no prefix.
 */
const STATE_HASH_VERSION = 2;

export function stateHashOf({ a, b }: HashLanes): string {
  return `${STATE_HASH_VERSION}:${formatLanes(a, b)}`;
}

/** Whether two hashes prove that the states differ. Hashes of different versions cannot be compared and give false. */
export function areDifferentStates(left: string, right: string): boolean {
  return left !== right && versionOf(left) === versionOf(right);
}

/** Returns the version prefix. A hash without one is returned whole, so that it is comparable to no other hash. */
function versionOf(hash: string): string {
  return hash.slice(0, hash.indexOf(':') + 1) || hash;
}
