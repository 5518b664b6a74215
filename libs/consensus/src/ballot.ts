import type { Ballot, NodeId } from './types.js';

/** Stands for "no ballot yet". It is lower than every real ballot. */
export const ZERO_BALLOT: Ballot = Object.freeze({ round: 0, priority: 0, nodeId: '' });

/**
 * Compares two ballots by round, then by priority, then by `nodeId` (in UTF-16 code units). Returns a negative number,
 * zero or a positive number, as `sort` expects.
 */
export function compareBallots(left: Ballot, right: Ballot): number {
  if (left.round !== right.round) return left.round < right.round ? -1 : 1;
  if (left.priority !== right.priority) return left.priority < right.priority ? -1 : 1;
  if (left.nodeId === right.nodeId) return 0;
  return left.nodeId < right.nodeId ? -1 : 1;
}

export function equalBallots(left: Ballot, right: Ballot): boolean {
  return left === right || compareBallots(left, right) === 0;
}

export function isZeroBallot(ballot: Ballot): boolean {
  return ballot.round === 0 && ballot.nodeId === '';
}

/**
 * Formats a ballot for logs and scenario files. For example, `7.1.c2` means round 7, priority 1, node c2. `ZERO_BALLOT`
 * ("no ballot yet") becomes `none`.
 */
export function formatBallot(ballot: Ballot): string {
  return isZeroBallot(ballot) ? 'none' : `${ballot.round}.${ballot.priority}.${ballot.nodeId}`;
}

/** Returns the node that created the ballot, or undefined for `ZERO_BALLOT` ("no ballot yet"). */
export function ballotOwner(ballot: Ballot): NodeId | undefined {
  return isZeroBallot(ballot) ? undefined : ballot.nodeId;
}
