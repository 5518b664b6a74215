import { DESCRIPTORS_COMPONENT } from '../../kernel/components/descriptor-watch.js';
import { whyLevelTooLow } from '../../kernel/leadership/level-gate.js';
import { rejectionReason } from '../../kernel/members/turn-away.js';
import { isReachable } from '../../kernel/replica/fitness.js';
import type { StartupProgress } from '../../kernel/replica/startup-progress.js';
import { isStateLost, STATE_LOST_MESSAGE } from '../../kernel/state/lost-state.js';
import { reachesMajority } from '../../kernel/member-status.js';
import type { OwnStatus } from '../../kernel/member-status.js';

/** The result of one health check. */
export interface HealthCheck {
  readonly name: 'process' | 'leader' | 'state' | 'disk' | 'history';
  readonly ok: boolean;
  /** Describes what the check found. For a failed check, it gives the cause and what to do. */
  readonly message: string;
}

export interface Health {
  readonly ok: boolean;
  readonly checks: readonly HealthCheck[];
}

export interface HealthModules {
  readonly own: () => OwnStatus;
  readonly coordinatorId: string;
  readonly stopping: () => boolean;
  readonly startup: Pick<StartupProgress, 'update' | 'awaitedSlot'>;
  /** Explains why there is no leader. Returns an empty string if the cause is unknown. */
  readonly whyNoLeader: () => string;
}

/** Whether this process is alive. If not, it should be restarted. A missing leader doesn't fail this check. */
export function liveness(modules: HealthModules): Health {
  return outcome([processCheck(modules)]);
}

/** Whether this coordinator can serve requests: it knows a leader, has caught up since its start, and can write. */
export function readiness(modules: HealthModules): Health {
  const own = modules.own();
  modules.startup.update(own);
  return outcome([processCheck(modules), leaderCheck(modules, own), stateCheck(modules, own), diskCheck(own)]);
}

function outcome(checks: readonly HealthCheck[]): Health {
  return { ok: checks.every(({ ok }) => ok), checks };
}

function processCheck({ own, stopping }: HealthModules): HealthCheck {
  const { replica, degraded } = own();
  if (stopping()) return { name: 'process', ok: false, message: 'it is stopping: ask another coordinator' };
  if (replica?.stopped === true) return { name: 'process', ok: false, message: 'its replica has stopped: see its log' };
  // A restart would not help, because the connections would come back.
  const shortage = degraded.find(({ component }) => component === DESCRIPTORS_COMPONENT);
  if (shortage !== undefined) return { name: 'process', ok: true, message: `it has ${shortage.reason}` };
  return { name: 'process', ok: true, message: replica === undefined ? 'it is starting' : 'it is running' };
}

function leaderCheck({ coordinatorId, whyNoLeader }: HealthModules, own: OwnStatus): HealthCheck {
  const { leader, role } = own;
  if (leader === undefined) {
    const why = whyNoLeader();
    return {
      name: 'leader',
      ok: false,
      message: why === '' ? 'no coordinator leads' : `no coordinator leads (${why})`,
    };
  }
  if (leader === coordinatorId && role !== 'leader')
    return { name: 'leader', ok: false, message: 'it is about to lead' };
  if (leader === coordinatorId) {
    return reachesMajority(own)
      ? { name: 'leader', ok: true, message: 'it leads' }
      : { name: 'leader', ok: false, message: `it leads, and no majority can follow (${whyNoLeader()})` };
  }
  // Knowing a leader is not enough, because a follower that is cut off keeps its last known leader forever. So also
  // check that the leader was heard from recently.
  return isInContact(own, leader)
    ? { name: 'leader', ok: true, message: `it follows ${leader}` }
    : {
        name: 'leader',
        ok: false,
        message: `it follows ${leader}, but has no recent message from it (${whyNoLeader()})`,
      };
}

function isInContact({ replica, nowMs }: OwnStatus, leader: string): boolean {
  return replica?.peers.some((peer) => peer.nodeId === leader && isReachable(peer, nowMs)) === true;
}

function stateCheck(
  { coordinatorId, startup }: HealthModules,
  { replica, snapshot, appliedSlot, featureLevel, nowMs }: OwnStatus,
): HealthCheck {
  const name = 'state';
  if (replica === undefined) return { name, ok: false, message: 'the state is being loaded' };
  if (snapshot === undefined && isStateLost(replica, nowMs)) return { name, ok: false, message: STATE_LOST_MESSAGE };
  if (replica.needsSnapshot || replica.installingSnapshot || snapshot !== undefined) {
    return { name, ok: false, message: 'the state waits for a snapshot from another coordinator' };
  }
  const self = replica.set.members.find(({ nodeId }) => nodeId === coordinatorId);
  if (rejectionReason(self, () => replica) !== undefined) {
    return { name, ok: false, message: self === undefined ? 'it was removed' : 'it has joined, and is catching up' };
  }
  if (startup.awaitedSlot !== undefined) {
    const message = `it has started, and is catching up: at slot ${appliedSlot} of ${startup.awaitedSlot}`;
    return { name, ok: false, message };
  }
  const levelProblem = whyLevelTooLow(featureLevel);
  if (levelProblem !== undefined) return { name, ok: false, message: levelProblem };
  return { name, ok: true, message: `applied through slot ${String(appliedSlot)}` };
}

function diskCheck({ disk }: OwnStatus): HealthCheck {
  switch (disk) {
    case 'full':
      return {
        name: 'disk',
        ok: false,
        message: 'the disk is full: free or add space for the data directory, and the coordinator resumes by itself',
      };
    case 'low':
      return {
        name: 'disk',
        ok: true,
        message: 'the disk is nearly full: free or add space; this coordinator leads only if no other is healthier',
      };
    case 'slow':
      return {
        name: 'disk',
        ok: true,
        message: 'writes are slow: check the disk; this coordinator leads only if no other is healthier',
      };
    case 'ok':
      return { name: 'disk', ok: true, message: 'there is enough disk space' };
  }
}
