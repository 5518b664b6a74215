import type { Logger } from '@synod/base';
import { StorageError } from '@synod/storage';
import type { RecoveredLog } from '@synod/storage';

const MAX_NAMED_SLOTS = 20;

/**
 * Tells the operator what to do if the only member of a cluster can't read entries that its checkpoint doesn't include.
 * Such a member can't lead, because the entries may have been acknowledged, and nobody can send them again.
 *
 * Throws if the member has never had a peer. Otherwise it only logs, because the unreadable entries may have added
 * members, which will then send them.
 */
export function checkLogOfLoneMember(
  { unknownSlots, peers }: Pick<RecoveredLog, 'unknownSlots' | 'peers'>,
  directory: string,
  logger: Logger,
): void {
  const [slot] = unknownSlots;
  if (slot === undefined) return;
  const slots = unknownSlots.slice(0, MAX_NAMED_SLOTS).join(', ');
  const message =
    `The log in ${directory} has damaged entries (${String(unknownSlots.length)} in all: slot ${slots}), and there is ` +
    'no other member to fetch them from. To go on without them, start this coordinator once with ' +
    '`synod cluster recover --accept-loss`. Or restore a backup into an empty directory with `synod cluster restore`.';
  if (peers.size === 0) throw new StorageError({ code: 'slotUnknown', slot }, message);
  logger.error({}, message);
}
