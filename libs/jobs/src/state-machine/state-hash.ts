import { formatLanes } from '../record-declarations/hash-lanes.js';
import type { HashLanes } from '../record-declarations/hash-lanes.js';

/**
 * Stands in front of each state hash. It rises when the same state has another hash than before, by another order of fields or another way to mix
 * them. The first release wrote hashes without a version.
 */
const STATE_HASH_VERSION = 2;

export function stateHashOf({ a, b }: HashLanes): string {
  return `${STATE_HASH_VERSION}:${formatLanes(a, b)}`;
}

/** Whether these hashes are of two different states. Hashes of different versions say nothing about each other. */
export function areDifferentStates(left: string, right: string): boolean {
  return left !== right && versionOf(left) === versionOf(right);
}

/** A hash without a version is only like itself. */
function versionOf(hash: string): string {
  return hash.slice(0, hash.indexOf(':') + 1) || hash;
}
