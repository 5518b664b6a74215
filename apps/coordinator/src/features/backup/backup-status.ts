import type { WireBackupStatus, WireBackupStatusInput } from '@synod/wire';
import type { LocalBackupStatus, PeerBackups } from './backup-manager.js';

/** Converts this member's backup status to the form that it reports to other members. */
export function backupToWire({ last, nextAtMs, problem }: LocalBackupStatus): WireBackupStatusInput {
  return {
    problem,
    ...(nextAtMs === undefined ? {} : { nextAtMs: String(nextAtMs) }),
    ...(last === undefined
      ? {}
      : {
          name: last.name,
          madeAtMs: String(last.madeAtMs),
          sizeBytes: String(last.sizeBytes),
          durationMs: String(last.durationMs),
        }),
  };
}

export function backupFromWire(wire: WireBackupStatus): Omit<PeerBackups, 'id'> {
  const { name, madeAtMs, sizeBytes, durationMs, problem } = wire;
  if (madeAtMs === undefined) return { last: undefined, problem };
  const last = { name, madeAtMs: Number(madeAtMs), sizeBytes: Number(sizeBytes), durationMs: Number(durationMs) };
  return { last, problem };
}

/**
 * Combines the backup statuses of all coordinators. The result has the newest backup and each coordinator's backup
 * problem. Returns null if no coordinator has scheduled backups.
 */
export function mergeBackupStatuses(
  members: readonly { readonly id: string; readonly backup: WireBackupStatusInput | null }[],
): WireBackupStatusInput | null {
  const known = members.flatMap(({ id, backup }) => (backup === null ? [] : [{ id, backup }]));
  const [first, ...others] = known.map(({ backup }) => backup);
  if (first === undefined) return null;
  const newest = others.reduce(
    (best, backup) => (Number(backup.madeAtMs ?? 0) > Number(best.madeAtMs ?? 0) ? backup : best),
    first,
  );
  const problems = known.flatMap(({ id, backup: { problem } }) =>
    problem === undefined || problem === '' ? [] : [`${id}: ${problem}`],
  );
  return { ...newest, problem: problems.join('; ') };
}
