import type { Logger } from '@synod/base';
import type { Leadership } from './replica-host.js';

/**
 * Logs a change of leadership and its cause, to help operators investigate an outage. `unfitReason` says why this node
 * currently may not lead. It is empty if the node may lead.
 */
export function logLeadership(
  logger: Logger,
  before: Leadership | undefined,
  now: Leadership,
  unfitReason: string,
): void {
  const { leader } = now;
  const round = now.ballot.round;
  if (before?.role === 'leader' && now.role !== 'leader') {
    const why =
      unfitReason !== ''
        ? unfitReason
        : leader === undefined
          ? 'no quorum supports it'
          : 'another member started an election';
    return logger.warn({ why, leader, round }, 'this coordinator no longer leads');
  }
  if (now.role === 'candidate' && before?.role !== 'candidate') {
    return logger.info({ round, lost: before?.leader }, 'no leader is reachable: this coordinator starts an election');
  }
  if (now.serving && before?.serving !== true) return logger.info({ round }, 'this coordinator leads');
  if (now.role === 'follower' && leader !== undefined && leader !== before?.leader) {
    logger.info({ leader, round }, 'this coordinator follows another one');
  }
}
