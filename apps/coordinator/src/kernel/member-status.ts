import { DEFAULT_REPLICA_OPTIONS, ZERO_BALLOT } from '@synod/consensus';
import type { Ballot, NodeId, ReplicaStatus, Role } from '@synod/consensus';
import { ballotToWire } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { WireBackupStatusInput, WireMemberInput } from '@synod/wire';
import type { Degradation } from './components/component.js';
import { isReachable } from './replica/fitness.js';
import { isStateLost } from './state/lost-state.js';
import { storeToWire } from './store-status.js';
import type { StoreStatus } from './store-status.js';

/** The progress of a snapshot that this coordinator is fetching or installing. */
export interface SnapshotProgress {
  readonly fromId: NodeId;
  readonly slot: number;
  readonly receivedRecords: number;
  /** The number of records in the snapshot; 0 until the first chunk has arrived. */
  readonly totalRecords: number;
  readonly installing: boolean;
}

/**
 * Why this cluster's state is out of date. The problem is detected when a worker has seen a newer state than the
 * cluster has. `oldCopies` means that the coordinators run on old copies of their disks. `leftBehind` means that
 * another cluster, restored from a backup, has replaced this one.
 */
export type OutdatedCluster = 'oldCopies' | 'leftBehind';

export type DiskState = 'ok' | 'low' | 'full' | 'slow';

/** What a coordinator sees of the store that its `--value-store` names. */
export interface ValueStoreReport {
  readonly location: string;
  readonly markers: readonly string[];
  /** Why the coordinator can't use the store, or an empty string. */
  readonly problem: string;
  /** The objects of stored values that the coordinator has found missing or damaged. */
  readonly lostObjects?: readonly string[];
  readonly otherClusterRuns?: boolean;
}

/** The status of this coordinator. */
export interface OwnStatus {
  readonly role: Role;
  readonly leader: NodeId | undefined;
  readonly ballot: Ballot;
  readonly appliedSlot: number;
  readonly stateHash: string;
  readonly logBytes: number;
  readonly featureLevel: number;
  readonly maxFeatureLevel: number;
  readonly disk: DiskState;
  readonly diskFreeBytes: number;
  /** The memory of this coordinator's machine or container. */
  readonly memoryBytes?: number | undefined;
  readonly heapLimitBytes?: number | undefined;
  /** The fingerprints of the keys in this coordinator's key file for named secrets. */
  readonly secretsKeys?: readonly string[] | undefined;
  readonly valueStore?: ValueStoreReport | undefined;
  /** Sentences about this coordinator's flags that have no effect. */
  readonly warnings?: readonly string[] | undefined;
  readonly snapshot: SnapshotProgress | undefined;
  /**
   * True while this coordinator is fetching missing job history. A coordinator that catches up from a snapshot lacks
   * the jobs that moved to the history while it was behind.
   */
  readonly historyGap: boolean;
  /** True while this coordinator fetches the copies of job output that the others made without it. */
  readonly outputGap?: boolean | undefined;
  /** About how many finished jobs are missing from this coordinator's history for good. */
  readonly lostJobRecords: number;
  /** The components that have failed. The coordinator continues without them. */
  readonly degraded: readonly Degradation[];
  readonly outdated: OutdatedCluster | undefined;
  /** The external stores that this coordinator uses. */
  readonly stores: readonly StoreStatus[];
  /** The address at which browsers reach this coordinator; undefined if HTTP is off. */
  readonly httpAddress?: string | undefined;
  /** This coordinator's TLS certificate; undefined without TLS. */
  readonly certificate: { readonly expiresAtMs: number; readonly problem: string } | undefined;
  /** The status of this coordinator's Paxos replica. Undefined before the replica has started. */
  readonly replica: ReplicaStatus | undefined;
  /** The status of this coordinator's scheduled backups. Null if none are configured. */
  readonly backup: WireBackupStatusInput | null;
  readonly nowMs: number;
  readonly time?: OwnTime | undefined;
}

export interface OwnTime {
  /** The time on the host's clock. */
  readonly hostMs: number;
  /** How far the host's clock has jumped ahead of the time that this coordinator goes by, or 0. */
  readonly heldJumpMs: number;
  /** Cluster time, if this coordinator leads. */
  readonly clusterMs: number | undefined;
}

export interface OwnIdentity {
  readonly coordinatorId: string;
  readonly address: string;
  readonly incarnation: number;
  readonly version: string;
}

const ROLES = {
  follower: 'MEMBER_ROLE_FOLLOWER',
  candidate: 'MEMBER_ROLE_CANDIDATE',
  leader: 'MEMBER_ROLE_LEADER',
} as const;

const DISK_STATES = {
  ok: 'DISK_STATE_OK',
  low: 'DISK_STATE_LOW',
  full: 'DISK_STATE_FULL',
  slow: 'DISK_STATE_SLOW',
} as const;

/** Converts this coordinator's status for the status RPCs. `brief` omits the state hash, which is costly to compute. */
export function ownMember(identity: OwnIdentity, own: OwnStatus, brief = false): WireMemberInput {
  const { replica, snapshot } = own;
  const clockOffsetMs = clockOffset(own);
  const clockDiffers = Math.abs(clockOffsetMs ?? 0) > DEFAULT_REPLICA_OPTIONS.maxClockSkewMs;
  const problem = problemOf(own) || (clockDiffers ? 'clock' : '');
  return {
    id: identity.coordinatorId,
    address: identity.address,
    httpAddress: own.httpAddress,
    role: ROLES[own.role],
    appliedSlot: String(own.appliedSlot),
    chosenThroughSlot: String(replica?.chosenThroughSlot ?? 0),
    stateHash: brief ? '' : own.stateHash,
    ballot: ballotToWire(own.ballot),
    happy: problem === '',
    problem: problem || minorProblemOf(own),
    degraded: own.degraded.map((degradation) => ({ ...degradation })),
    lostJobRecords: own.lostJobRecords,
    incarnation: String(identity.incarnation),
    version: identity.version,
    unfitReason: replica?.unfitReason ?? '',
    imageSlot: String(replica?.imageSlot ?? 0),
    trimmedThroughSlot: String(replica?.trimmedThroughSlot ?? 0),
    logBytes: String(own.logBytes),
    needsSnapshot: replica?.needsSnapshot ?? false,
    featureLevel: own.featureLevel,
    maxFeatureLevel: own.maxFeatureLevel,
    damagedSlots: replica?.damagedSlots ?? 0,
    diskState: DISK_STATES[own.disk],
    diskFreeBytes: String(own.diskFreeBytes),
    memoryBytes: own.memoryBytes,
    heapLimitBytes: own.heapLimitBytes,
    secretsKeys: [...(own.secretsKeys ?? [])],
    ...(own.valueStore && { valueStore: own.valueStore }),
    warnings: [...(own.warnings ?? [])],
    stores: own.stores.map(storeToWire),
    clockMs: own.time?.hostMs,
    clusterTimeMs: own.time?.clusterMs,
    ...(clockOffsetMs === undefined ? {} : { clockOffsetMs: String(clockOffsetMs) }),
    ...(snapshot === undefined ? {} : { snapshot: wireProgress(snapshot) }),
    ...(own.certificate === undefined ? {} : { certificateExpiresAtMs: String(own.certificate.expiresAtMs) }),
  };
}

function wireProgress(progress: SnapshotProgress): NonNullable<WireMemberInput['snapshot']> {
  const { fromId, slot, receivedRecords, totalRecords, installing } = progress;
  return {
    fromId,
    installing,
    slot: String(slot),
    receivedRecords: String(receivedRecords),
    totalRecords: String(totalRecords),
  };
}

/** Returns a code for the problem that an operator should look at first; empty if the member is healthy. */
function problemOf({ replica, snapshot, historyGap, outdated, leader, featureLevel, nowMs }: OwnStatus): string {
  if (replica === undefined) return 'starting';
  if (replica.stopped) return 'stopped';
  if (outdated !== undefined) return outdated;
  if (replica.installingSnapshot || snapshot?.installing === true) return 'installingSnapshot';
  if (snapshot === undefined && isStateLost(replica, nowMs)) return 'stateLost';
  if (snapshot !== undefined || replica.needsSnapshot) return 'needsSnapshot';
  if (replica.unfitReason !== '') return replica.unfitReason;
  if (replica.damagedSlots > 0) return 'damagedRecords';
  if (leader !== undefined && featureLevel < MIN_SERVING_LEVEL) return 'featureLevel';
  return historyGap ? 'historyGap' : '';
}

/** Returns a code for a problem that doesn't make the member unhealthy, because it still serves all requests. */
function minorProblemOf({ certificate, degraded, outputGap }: OwnStatus): string {
  if (certificate?.problem) return certificate.problem;
  if (degraded.length > 0) return 'degraded';
  return outputGap === true ? 'outputGap' : '';
}

/**
 * Whether a majority of the voting members is reachable and has free disk space. This member counts as reachable.
 * Without such a majority, no log entry can be committed.
 */
export function reachesMajority({ replica, nowMs }: Pick<OwnStatus, 'replica' | 'nowMs'>): boolean {
  const voters = (replica?.peers ?? []).filter(({ learner }) => !learner);
  const able = voters.filter((peer) => isReachable(peer, nowMs) && peer.unfitReason !== 'diskFull').length;
  return able + (replica?.unfitReason === 'diskFull' ? 0 : 1) > (voters.length + 1) / 2;
}

/**
 * Returns how far this member's wall clock is ahead of the median clock of the reachable voting members, in
 * milliseconds. Returns undefined if fewer than a majority of the voting members are reachable. A jump that is being held
 * back counts for this member's clock, but not for the median.
 */
function clockOffset({ replica, nowMs, time }: OwnStatus): number | undefined {
  if (replica === undefined) return undefined;
  const reachable = replica.peers.filter((peer) => !peer.learner && isReachable(peer, nowMs));
  const offsets = reachable.flatMap(({ wallOffsetMs }) => (wallOffsetMs === undefined ? [] : [wallOffsetMs]));
  const voters = replica.peers.filter((peer) => !peer.learner).length + 1;
  const all = [0, ...offsets].sort((a, b) => a - b);
  if (all.length <= voters / 2) return undefined;
  const middle = all.length >> 1;
  const median = all.length % 2 === 1 ? (all[middle] ?? 0) : ((all[middle - 1] ?? 0) + (all[middle] ?? 0)) / 2;
  return Math.round(-median) + (time?.heldJumpMs ?? 0);
}

/** The role, leader and ballot that the status shows until the Paxos replica first reports its real role. */
export const NO_LEADERSHIP = { role: 'follower', leader: undefined, ballot: ZERO_BALLOT } as const;
