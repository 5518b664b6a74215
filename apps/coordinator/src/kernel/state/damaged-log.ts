import type { Logger } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';
import type { RecoveredLog } from '@synod/storage';

const MAX_REPORTED_SLOTS = 20;

/**
 * Tells the operator what to do if the only member of a cluster can't read entries that its checkpoint doesn't include.
 * Such a member can't lead, because the entries may have been acknowledged, and nobody can send them again.
 */
export function reportDamageOfLoneMember(
  { unknownSlots }: Pick<RecoveredLog, 'unknownSlots'>,
  replica: Pick<ReplicaStatus, 'peers'> | undefined,
  logger: Logger,
): void {
  if (unknownSlots.length === 0 || replica?.peers.length !== 0) return;
  logger.error(
    { count: unknownSlots.length, slots: unknownSlots.slice(0, MAX_REPORTED_SLOTS) },
    'entries of the log are damaged, and there is no other member to fetch them from, so this coordinator cannot serve: ' +
      'stop it, and either go on without those entries by starting it once with `synod cluster recover --accept-loss`, ' +
      'or restore a backup into an empty directory with `synod cluster restore`',
  );
}
