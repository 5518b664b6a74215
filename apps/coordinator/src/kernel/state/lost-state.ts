import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';
import type { CheckpointStore } from '@synod/storage';
import { isReachable } from '../replica/fitness.js';

/** The delay of the first report. It gives the other members time to say what they have. */
const FIRST_REPORT_MS = 5_000;
const REPORT_INTERVAL_MS = 60_000;

export const STATE_LOST_MESSAGE =
  'this coordinator has no usable checkpoint, its log is trimmed, and it reaches no member that has the state: ' +
  'start such a member. If there is none, keep the data directory, and either start a version of Synod that can read ' +
  'the checkpoint that was set aside, or restore a backup into an empty directory with `synod cluster restore`';

/** Whether this member needs a snapshot to replace its checkpoint, and reaches no member that could send one. */
export function isStateLost(replica: ReplicaStatus, nowMs: number): boolean {
  const { chosenThroughSlot, trimmedThroughSlot, peers } = replica;
  return (
    chosenThroughSlot < trimmedThroughSlot &&
    !peers.some((peer) => isReachable(peer, nowMs) && peer.chosenThroughSlot >= trimmedThroughSlot)
  );
}

export interface LostStateModules {
  readonly status: () => ReplicaStatus | undefined;
  readonly checkpoint: Pick<CheckpointStore, 'setAsidePaths'>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * Logs what the operator has to do for as long as this member's state is lost. Call it when the replica has started.
 * The reports end when the member has a state again, or when the returned function is called.
 */
export function reportLostState({ status, checkpoint, clock, timers, logger }: LostStateModules): CancelTimer {
  let cancel: CancelTimer = () => undefined;
  const reportAfter = (delayMs: number): void => {
    const before = status();
    if (before === undefined || before.chosenThroughSlot >= before.trimmedThroughSlot) return;
    cancel = timers.after(delayMs, () => {
      const replica = status();
      if (replica !== undefined && isStateLost(replica, clock.monotonicMs()))
        logger.error({ setAside: checkpoint.setAsidePaths() }, STATE_LOST_MESSAGE);
      reportAfter(REPORT_INTERVAL_MS);
    });
  };
  reportAfter(status()?.peers.length === 0 ? 0 : FIRST_REPORT_MS);
  return () => cancel();
}
