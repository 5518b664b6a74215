import { assert } from '@synod/base';
import { MAX_FEATURE_LEVEL } from './feature-levels.js';
import { MAX_GROUP_ID } from '../features/jobs/job-id.js';

/**
 * Limits of the state machine. They decide what commands do, so they are part of the replicated behaviour: every member of
 * a group must run with the same values, and a change of one needs a new feature level. Defaults are the product's.
 */
export interface JobsOptions {
  /** The id of the Paxos group, which is part of each job id. 0 to 1,023, default 0. */
  readonly groupId: number;
  /**
   * Log slots and fencing tokens count up from this value. After a restore, it must exceed every slot and token that
   * was used before. Default 0. A state loaded from a checkpoint uses the checkpoint's counters instead.
   */
  readonly base: number;
  /** High part of fencing tokens: raised when a backup is restored. 0 to 65,535, default 0. */
  readonly generation: number;
  /** The most jobs in one `SubmitJobs`. 1 to 100,000, default 10,000. A larger command is refused. */
  readonly maxJobsPerCommand: number;
  /**
   * The most jobs that one log entry submits. 1 to 500,000 (the default). Further submissions in the entry are refused,
   * because each entry has only a limited range of job ids.
   */
  readonly maxJobsPerEntry: number;
  /**
   * The most jobs held for large submissions that are uploaded in chunks. Default 200,000. Further chunks are refused.
   */
  readonly maxStagedJobs: number;
  /**
   * The most unfinished jobs. Default 2,000,000. At the limit, submissions are refused and everything else continues.
   */
  readonly maxUnfinishedJobs: number;
  /**
   * The most finished jobs kept in the replicated state. Default 50,000. A finished job is kept if one of its attempts
   * may still report, or if it was retried manually.
   */
  readonly maxFinishedJobs: number;
  /**
   * The most text (task, results, output tails) in the kept finished jobs, in UTF-16 units. Default 64 Mi. Applies
   * together with `maxFinishedJobs`.
   */
  readonly maxFinishedTextUnits: number;
  /** The most dead letters: failed or expired jobs, kept separately so that they can be retried. Default 20,000. */
  readonly maxDeadLetters: number;
  /** The most text in the dead letters, in UTF-16 units. Default 16 Mi. */
  readonly maxDeadLetterTextUnits: number;
  /** The most queues that have settings. Default 10,000. Settings for further queues are refused. */
  readonly maxQueues: number;
  /**
   * The most idempotency keys remembered, counted separately for keys that live up to an hour and for longer-lived
   * keys. Default 100,000. The keys closest to expiry are dropped first.
   */
  readonly maxIdempotencyKeys: number;
  /** How long an idempotency key is remembered, by the state machine's clock. Default 24 h. */
  readonly idempotencyKeyLifetimeMs: number;
  /**
   * The most records kept for workers that are lost or have left. Default 10,000. The longest offline are dropped
   * first.
   */
  readonly maxOfflineWorkers: number;
  /**
   * The most schedules; further ones are refused. Default 20,000, for which a new leader can still compute all next run
   * times before any run becomes late.
   */
  readonly maxSchedules: number;
  /** Nodes of the embedded node store. Default 10,000; the one that registered longest ago is dropped first. */
  readonly maxNodes: number;
  /**
   * The highest feature level that this program supports: a command above it stops the replica before it applies anything.
   * 1 to 1,000,000, default {@link MAX_FEATURE_LEVEL}; another value is for tests. The one option that may differ between members.
   */
  readonly maxFeatureLevel: number;
}

export const DEFAULT_JOBS_OPTIONS: JobsOptions = {
  groupId: 0,
  base: 0,
  generation: 0,
  maxJobsPerCommand: 10_000,
  maxJobsPerEntry: 500_000,
  maxStagedJobs: 200_000,
  maxUnfinishedJobs: 2_000_000,
  maxFinishedJobs: 50_000,
  maxFinishedTextUnits: 64 * 2 ** 20,
  maxDeadLetters: 20_000,
  maxDeadLetterTextUnits: 16 * 2 ** 20,
  maxQueues: 10_000,
  maxIdempotencyKeys: 100_000,
  idempotencyKeyLifetimeMs: 24 * 3_600_000,
  maxOfflineWorkers: 10_000,
  maxSchedules: 20_000,
  maxNodes: 10_000,
  maxFeatureLevel: MAX_FEATURE_LEVEL,
};

/**
 * The number of replies kept for one client session. A command whose sequence number is this far behind the newest is
 * refused. A coordinator that keeps fewer commands than this in flight never sees that refusal.
 */
export const CLIENT_SESSION_WINDOW = 4_096;

/** The most client sessions remembered. Each coordinator id has one, and the least recently used is evicted first. */
export const MAX_CLIENT_SESSIONS = 1_024;

/** The most attempts kept in a job's record. The oldest are dropped first. */
export const MAX_KEPT_ATTEMPTS = 16;

const RANGES: Readonly<Record<keyof JobsOptions, readonly [minimum: number, maximum: number]>> = {
  groupId: [0, MAX_GROUP_ID],
  base: [0, 2 ** 48],
  generation: [0, 65_535],
  maxJobsPerCommand: [1, 100_000],
  maxJobsPerEntry: [1, 500_000],
  maxStagedJobs: [1, 10_000_000],
  maxUnfinishedJobs: [1, 100_000_000],
  maxFinishedJobs: [0, 10_000_000],
  maxFinishedTextUnits: [0, 2 ** 40],
  maxDeadLetters: [0, 10_000_000],
  maxDeadLetterTextUnits: [0, 2 ** 40],
  maxQueues: [1, 1_000_000],
  maxIdempotencyKeys: [0, 10_000_000],
  idempotencyKeyLifetimeMs: [0, 366 * 24 * 3_600_000],
  maxOfflineWorkers: [0, 1_000_000],
  maxSchedules: [0, 1_000_000],
  maxNodes: [1, 1_000_000],
  maxFeatureLevel: [1, 1_000_000],
};

/** Fills in defaults; a value out of range is a programmer error. */
export function resolveJobsOptions(options: Partial<JobsOptions>): JobsOptions {
  const resolved = { ...DEFAULT_JOBS_OPTIONS, ...options };
  for (const name of Object.keys(RANGES) as (keyof JobsOptions)[]) {
    const [minimum, maximum] = RANGES[name];
    const value = resolved[name];
    assert(
      Number.isSafeInteger(value) && value >= minimum && value <= maximum,
      'jobs option in range',
      () => `${name} is ${value}, allowed are ${minimum} to ${maximum}`,
    );
  }
  return resolved;
}
