export type MemberRole = 'leader' | 'follower' | 'candidate' | 'unreachable';

/** A member's disk: `low` and `slow` keep it from leading, a `full` one is written nothing. */
export type DiskState = 'ok' | 'low' | 'full' | 'slow' | 'unknown';

/** A snapshot on its way into a member that fell too far behind for the log. */
export interface SnapshotProgress {
  readonly fromId: string;
  readonly slot: number;
  readonly receivedRecords: number;
  /** 0 while unknown. */
  readonly totalRecords: number;
  readonly installing: boolean;
}

/** What a leader was elected with: a higher one wins, by round, then priority, then id. */
export interface Ballot {
  readonly round: number;
  readonly priority: number;
  readonly nodeId: string;
}

export interface ClusterMember {
  readonly id: string;
  readonly address: string;
  /** host:port of its HTTP API and console; empty when it has none, or can't be reached. */
  readonly httpAddress: string;
  readonly role: MemberRole;
  readonly appliedSlot: number;
  readonly chosenThroughSlot: number;
  /** Equal on members with equal `appliedSlot`. */
  readonly stateHash: string;
  /** Of the leader that it follows. */
  readonly ballot: Ballot | undefined;
  readonly happy: boolean;
  /** Why it isn't; empty when it is. */
  readonly problem: string;
  readonly incarnation: number;
  readonly version: string;
  /** Why it isn't fit to lead: `disk`, `diskFull`, `eventLoop`, `clock`; empty when it is. */
  readonly unfitReason: string;
  /** Slot of its durable image of the state; 0: none. */
  readonly imageSlot: number;
  /** Slots up to here are no longer in its log. */
  readonly trimmedThroughSlot: number;
  readonly logBytes: number;
  readonly needsSnapshot: boolean;
  readonly snapshot: SnapshotProgress | undefined;
  /** The level that its state is at, and the highest that it supports. */
  readonly featureLevel: number;
  readonly maxFeatureLevel: number;
  /** Damaged records of its log that are still to be fetched from others. */
  readonly damagedSlots: number;
  readonly diskState: DiskState;
  readonly diskFreeBytes: number;
  /** Its wall clock less the median of the members'; undefined while too few are heard. */
  readonly clockOffsetMs: number | undefined;
  /** Follows without a vote. */
  readonly learner: boolean;
  /** When its TLS certificate ends; undefined without one. */
  readonly certificateExpiresAtMs: number | undefined;
  /** Stores outside the cluster that it uses; the leader alone fills a task store. */
  readonly stores: readonly StoreStatus[];
}

/** A store outside the cluster, which scheduling never waits for. */
export interface StoreStatus {
  readonly use: string;
  readonly place: string;
  /** What is wrong with it, or behind; empty when all is well. */
  readonly problem: string;
  /** Since when it can't be reached; undefined when it can. */
  readonly sinceMs: number | undefined;
}

/** With which other coordinators may join. */
export interface Invitation {
  /** For `--join-token`; one that brings a certificate also for `synod tls join`. */
  readonly token: string;
  readonly expiresAtMs: number;
}

/** Which certificates a join word shall bring along. */
export interface CertificateGrant {
  readonly role: 'coordinator' | 'agent' | 'registry' | 'client';
  /** How many; default one. */
  readonly uses?: number;
  /** The one name that they may have; that of agents may end in `*`. Default: any. */
  readonly name?: string;
}

/** Who is in the cluster after one was removed. */
export interface MemberRemoval {
  /** False: it was no member before. */
  readonly wasMember: boolean;
  readonly memberIds: readonly string[];
}

export interface LeadershipTransfer {
  readonly leaderId: string;
  /** `alreadyLeader`: nothing had to be done. */
  readonly outcome: 'transferred' | 'alreadyLeader';
}

export interface ClusterStatus {
  readonly clusterId: string;
  /** Empty when there is none. */
  readonly leaderId: string;
  readonly members: readonly ClusterMember[];
  readonly jobsByState: Readonly<Record<string, number>>;
  /** The cluster's slots count from here. */
  readonly base: number;
  /** There while the cluster, restored from a backup, starts nothing. */
  readonly hold: Hold | undefined;
  /** For people, in one line: that all is well, or what is wrong, the worst first. */
  readonly verdict: string;
  /** Undefined when the coordinators make no backups by themselves. */
  readonly backup: BackupStatus | undefined;
}

/** The backups that the coordinators make by themselves. */
export interface BackupStatus {
  /** The last one that succeeded holds what the cluster knew at this time; undefined: there is none yet. */
  readonly madeAtMs: number | undefined;
  /** Of its file; a command has it as `SYNOD_BACKUP_NAME`. */
  readonly name: string;
  readonly sizeBytes: number;
  /** 0 when it isn't known any more. */
  readonly durationMs: number;
  readonly nextAtMs: number | undefined;
  /** What failed, and what to do; empty when all is well. */
  readonly problem: string;
}

/** A cluster that was restored from a backup, and waits for `releaseCluster`. */
export interface Hold {
  /** When the backup was made, by the cluster's time. */
  readonly backupMs: number;
  /** Before, workers may still run jobs that the cluster doesn't know of, and it isn't released. */
  readonly notBeforeMs: number;
}

/** What letting a restored cluster go on does. */
export interface ClusterRelease extends Hold {
  /** False: it wasn't held, and nothing was done. */
  readonly wasHeld: boolean;
  /** Jobs that may run at most once and may have started since the backup. */
  readonly failedJobs: number;
  /** They go on from now. */
  readonly schedules: number;
  readonly readyJobs: number;
}
