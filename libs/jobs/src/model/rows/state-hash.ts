import { formatLanes } from '../../record-declarations/hash-lanes.js';
import type { HashLanes } from '../../record-declarations/hash-lanes.js';

/**
 * The version number that prefixes each state hash. Increase it whenever the same state would get a different hash, for
 * example after a change to the field order or the hash function. Hashes written by the first release have no prefix.
 */
export const STATE_HASH_VERSION = 2;

export function stateHashOf({ a, b }: HashLanes): string {
  return `${STATE_HASH_VERSION}:${formatLanes(a, b)}`;
}

/** Whether two hashes prove that the states differ. Hashes of different versions cannot be compared and give false. */
export function areDifferentStates(left: string, right: string): boolean {
  return left !== right && versionOf(left) === versionOf(right);
}

/**
 * Returns the version prefix of a state hash, such as `2:`. If there is no prefix, returns the whole hash. Such a hash
 * thus never has the same version as a different hash, and the two aren't compared.
 */
function versionOf(hash: string): string {
  return hash.slice(0, hash.indexOf(':') + 1) || hash;
}
