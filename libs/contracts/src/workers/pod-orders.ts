import { JOB_ID_LENGTH } from '@synod/jobs';
import type { WirePodOrderInput } from '@synod/wire';
import { leadingPage } from '../jobs/reply-sizes.js';

/**
 * Orders pods as a queue orders its jobs: by priority, then by age, and the children of one job as they were assigned.
 * No two pods compare as equal, or two launchers could each wait for the other.
 */
export function comparePodOrders(left: WirePodOrderInput, right: WirePodOrderInput): number {
  const rootIdOf = ({ attempt }: WirePodOrderInput) => attempt?.jobId?.slice(0, JOB_ID_LENGTH) ?? '';
  const tokenOf = ({ attempt }: WirePodOrderInput) => BigInt(String(attempt?.fencingToken ?? 0));
  if (left.priority !== right.priority) return (right.priority ?? 0) - (left.priority ?? 0);
  if (rootIdOf(left) !== rootIdOf(right)) return rootIdOf(left) < rootIdOf(right) ? -1 : 1;
  return Number(tokenOf(left) - tokenOf(right));
}

/** Returns the pods that are first in line, as many as fit in a reply. */
export function firstWaitingPods(waiting: readonly WirePodOrderInput[]): WirePodOrderInput[] {
  return leadingPage(waiting.toSorted(comparePodOrders));
}
