import type { Slot } from '@synod/consensus';
import { killSelf, standardError } from '@synod/observability';
import type { DeathCause } from './replica/replica-host.js';

/**
 * Exit statuses of a coordinator that must stop, in addition to the usual 0 to 2.
 *
 * - 2: as for a wrong flag, the operator must act first, because other members run an outdated version.
 * - 3: the log is lost, or the group knows this node id with a different or newer data directory, or has continued
 *   without this member. A process supervisor should not restart the coordinator.
 * - 4: this member's state differs from the majority's.
 */
export const EXIT_STATUS = {
  removed: 0,
  fileLost: 1,
  outdatedPeers: 2,
  logLost: 3,
  storageIdRefused: 3,
  oldCopy: 3,
  superseded: 3,
  stateDiffers: 4,
} as const;

/** Why a coordinator stops, and what its operator needs to know to act on it. */
export interface Death {
  readonly nodeId: string;
  /** The data directory, as given with `--data`. */
  readonly directory: string;
  readonly reason: string;
  readonly cause: DeathCause;
  /** The slot of the entry that threw, for the cause `entryFailed`. */
  readonly slot?: Slot | undefined;
}

/**
 * Ends this process at once. For a cause listed in `EXIT_STATUS`, the process exits normally with that status. Any
 * other cause means that its data may be corrupt, so it kills itself with SIGKILL, which skips the exit hooks. A hook
 * could repeat a failed disk flush, and the repeat could report success although the data was lost (pitfall P16).
 */
export function endProcess(death: Death): void {
  const { cause } = death;
  standardError().write(`coordinator: ${advice(death)}\n`);
  if (cause in EXIT_STATUS) process.exit(EXIT_STATUS[cause as keyof typeof EXIT_STATUS]);
  killSelf();
}

/** Returns one line for the operator: what happened and what to do. */
export function advice({ nodeId, directory, reason, cause, slot }: Death): string {
  switch (cause) {
    case 'storageIdRefused':
      return (
        `the other members know ${nodeId} with another data directory (${reason}): this one must not take part under that id. ` +
        `If its disk was lost or replaced, leave it stopped and ${howToReplace(nodeId)}; if two processes share the id, stop this one`
      );
    case 'oldCopy':
      return (
        `its data directory is an older copy than the one that ${nodeId} last used (${reason}), and has forgotten what it promised. ` +
        `Start ${nodeId} with the newest one; if that is lost, leave it stopped and ${howToReplace(nodeId)}`
      );
    case 'removed':
      return `the group continues without ${nodeId}: its data directory is no longer needed`;
    case 'superseded':
      return `${reason}: keep its data directory until you are sure that nothing is missing, and never start it again; a new coordinator may join with an empty one`;
    case 'stateDiffers':
      return (
        `this member's state differs from the majority's (${reason}), so it stops: keep a copy of its data directory and report it, ` +
        `check that all members run the same version, then start it again: it rebuilds its state`
      );
    case 'persistFailed':
      return `a write to the disk failed (${reason}): look at the disk and the kernel log, then start it again`;
    case 'logLost':
      return (
        `its log is lost (${reason}). If it was moved or unmounted, put it back and start ${nodeId} again. ` +
        `If there is no other member, go on from the checkpoint with \`synod cluster recover --accept-loss\` and the usual options of ${nodeId}, ` +
        `or restore a backup if all of ${directory} is gone. If the other members still work, ${howToReplace(nodeId)}`
      );
    case 'fileLost':
      return `${reason}. Its log entries are intact: start it again, and change nothing inside ${directory}`;
    case 'programOutdated':
      return `${reason} Its data directory is intact`;
    case 'outdatedPeers':
      return `${reason}. Its data directory is intact`;
    case 'entryFailed':
      return (
        `${reason}. Keep this log output and report it. If this slot stops the whole cluster, run ` +
        `\`synod cluster inspect --data ${directory} --slot ${slot}\`, and then \`synod cluster recover --before-slot ${slot}\` ` +
        `with the usual options of ${nodeId}: see "An entry stops every coordinator" in docs/operating/disaster.md`
      );
    case 'invariantBroken':
      return `an invariant does not hold (${reason}): this coordinator stops; keep its log output and report it`;
  }
}

/** Instructions for replacing a member, shared by all messages about a lost disk. */
export function howToReplace(nodeId: string, addresses: readonly string[] = ['HOST:PORT']): string {
  return (
    `let this host join under a new id: \`synod cluster invite\` prints a join token, and the coordinator starts with an empty --data directory and ` +
    `--id NEW --join ${addresses.join(',')} --join-token TOKEN --replaces ${nodeId}, without --initial-members`
  );
}
