import type { QueueSettings } from './queues.js';
import type { ScheduleSpec } from './schedule-types.js';

/** `open`: whoever can connect may do everything. `tokens`: people and programs need one. */
export type AccessMode = 'open' | 'tokens';

export type TokenRole = 'reader' | 'submitter' | 'worker' | 'operator' | 'admin';

export interface TokenRequest {
  readonly role: TokenRole;
  /** What the audit calls it; default: its role. */
  readonly name?: string | undefined;
  /** It counts for these alone; default: for all. */
  readonly queues?: readonly string[] | undefined;
  /** Default: it counts until it is revoked. */
  readonly ttlMs?: number | undefined;
}

export interface NewToken {
  /** The secret. The cluster keeps only its hash. */
  readonly token: string;
  readonly id: string;
}

/** A token without its secret. */
export interface AccessToken {
  readonly id: string;
  readonly name: string;
  readonly role: TokenRole | 'unknown';
  /** None: all. */
  readonly queues: readonly string[];
  readonly state: 'valid' | 'expired' | 'revoked' | 'unknown';
  readonly createdAtMs: number;
  readonly createdBy: string;
  readonly expiresAtMs: number | undefined;
}

export interface Caller {
  readonly access: AccessMode | 'unknown';
  /** As the audit names this client; empty when nothing is known of it. */
  readonly principal: string;
  /** What it may call, such as `cancelJob`. */
  readonly methods: readonly string[];
  /** Undefined without a valid one. */
  readonly token: AccessToken | undefined;
}

/** Calls of one caller at one coordinator that are refused for one reason. */
export interface RefusedCaller {
  readonly principal: string;
  readonly address: string;
  readonly reason: string;
  /** Of the last of them. */
  readonly method: string;
  readonly lastAtMs: number;
  readonly calls: number;
  readonly coordinatorId: string;
}

export interface AccessReport {
  readonly access: AccessMode | 'unknown';
  /** The latest first. In an open cluster: who would be. */
  readonly refused: readonly RefusedCaller[];
  /** Why tokens can't be demanded yet. */
  readonly obstacles: readonly string[];
  /** Coordinators whose callers are missing here. */
  readonly unreachable: readonly string[];
}

export type AuditSubject = 'submission' | 'job' | 'queue' | 'schedule' | 'worker' | 'token' | 'cluster';

export interface AuditFilter {
  readonly sinceMs?: number | undefined;
  readonly subject?: AuditSubject | undefined;
  readonly target?: string | undefined;
  /** Only of callers that have this in their name, such as the id of a token. */
  readonly principal?: string | undefined;
  /** Only records with a lower sequence. */
  readonly before?: number | undefined;
  readonly pageSize?: number | undefined;
}

/** Who did what, and from where. */
export interface AuditRecord {
  readonly sequence: number;
  readonly atMs: number;
  /** Empty when nothing was known of the caller. */
  readonly principal: string;
  readonly address: string;
  readonly subject: AuditSubject | 'unknown';
  /** Id of the job, schedule and so on; of a submission the queue of its first job. */
  readonly target: string;
  /** Such as `cancelled`, `paused` or `deleted`. */
  readonly action: string;
  readonly detail: string;
  /** How often it was done within a minute; of submissions the number of jobs. */
  readonly count: number;
  /** What was deleted or replaced: `schedules.set` takes it. */
  readonly formerSchedule: ScheduleSpec | undefined;
  /** The same for `queues.set`. */
  readonly formerQueue: QueueSettings | undefined;
}
