import { memberSet } from '@synod/consensus';
import type { MemberSet, NodeId } from '@synod/consensus';
import type { RunPlan } from '../plan/plan.js';

export const CLUSTER_ID = 'simulated';
export const GROUP_ID = 0;

/** Returns the storage id of a node's first disk in a group. */
export function diskOf(nodeId: NodeId, clusterId = CLUSTER_ID): string {
  return clusterId === CLUSTER_ID ? `disk-${nodeId}` : `disk-${nodeId}-of-${clusterId}`;
}

/** Returns the founding members: voters c1, c2, … and learners l1, l2, … Nodes that join later are named n1, n2, … */
export function firstMembers({
  size,
  learners,
  namesDisks,
}: Pick<RunPlan, 'size' | 'learners' | 'namesDisks'>): MemberSet {
  const names = (prefix: string, count: number): NodeId[] =>
    Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
  const set = memberSet(names('c', size), names('l', learners));
  if (!namesDisks) return set;
  return { ...set, members: set.members.map((member) => ({ ...member, storageId: diskOf(member.nodeId) })) };
}
