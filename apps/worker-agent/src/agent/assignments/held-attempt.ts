import type { AttemptRef } from '@synod/jobs';
import { workerLeaseMs } from '@synod/rpc';
import { attemptKey } from '../../shared/storage/data-directory.js';
import type { SpoolRecord } from '../storage/spool-records.js';
import type { AttemptEnding, AttemptProcess, StopOrder } from '../../shared/protocol/guard-protocol.js';
import type { AssignedSpec } from './assigned-spec.js';

/**
 * The phase of a job attempt on this agent. The guard is the agent's helper process, which starts and stops jobs.
 *
 *   waiting   assigned, but waiting for a lease, for free capacity, for its files or for the guard
 *   ordered   sent to the guard
 *   running   the guard has started its process; after a success, it stays so while its values are stored
 *   ended     finished; its report waits for a coordinator's acknowledgement
 */
export type Phase = 'waiting' | 'ordered' | 'running' | 'ended';

export interface HeldAttempt {
  readonly key: string;
  readonly ref: AttemptRef;
  /**
   * How long the attempt may keep running without contact with a coordinator, or 0 for no limit. The time is measured
   * from when the agent sent the most recent heartbeat that a coordinator acknowledged.
   */
  readonly leaseMs: number;
  /**
   * True if the job must never run twice. When the worker is being emptied of jobs (drained), such an attempt is
   * allowed to finish, because it could not be restarted elsewhere.
   */
  readonly atMostOnce: boolean;
  /** True if the attempt is a check of a job that polls. An agent that has restarted since then doesn't know that. */
  readonly isCheck: boolean;
  /** True if the attempt was assigned beyond the worker's capacity. It is given back if it can't start soon. */
  prefetched: boolean;
  /** True if the cluster may recall the attempt. If it is given back, the job's next attempt has the same key. */
  recallable: boolean;
  /** False if the attempt certainly gets nothing from the value store, so that nothing has to be removed after it. */
  readonly mayHaveInputs: boolean;
  /** True once the job's `files`, `fetch` and stored inputs are in place. */
  prepared: boolean;
  /** The `bootId` of the spool's record, if an earlier agent left this attempt. */
  bootId?: string | undefined;
  phase: Phase;
  /** The job to run. Cleared once it has been sent to the helper process that starts jobs (the guard). */
  spec: AssignedSpec | undefined;
  /** The attempt's process, or null if it hasn't been started yet. */
  process: AttemptProcess | null;
  /**
   * True if the cluster has given up on this attempt. The agent then stops the attempt, and doesn't report its result.
   */
  outdated: boolean;
  /**
   * The request to stop this attempt, if one was sent to the helper process that runs jobs (the guard). It is kept so
   * that it can be sent again if the connection to that process breaks.
   */
  stop: StopOrder | undefined;
}

export function leaseOf(spec: AssignedSpec): number {
  return spec.mode === 'atLeastOnce' ? 0 : workerLeaseMs(spec.lostAfterMs);
}

export function heldAttempt(
  ref: AttemptRef,
  leaseMs: number,
  phase: Phase,
  spec?: AssignedSpec,
  atMostOnce = spec?.mode === 'atMostOnce',
): HeldAttempt {
  return {
    key: attemptKey(ref.jobId, ref.attempt),
    ref: { jobId: ref.jobId, attempt: ref.attempt, fencingToken: ref.fencingToken },
    leaseMs,
    atMostOnce,
    isCheck: spec?.poll !== undefined,
    mayHaveInputs: spec === undefined || spec.storedInputs !== undefined,
    prefetched: false,
    recallable: false,
    prepared: false,
    phase,
    spec,
    process: null,
    outdated: false,
    stop: undefined,
  };
}

/**
 * Builds the outcome of an attempt when the helper process that runs jobs (the guard) won't report one: either the
 * attempt never started, or the helper process died.
 */
export function endingWithoutGuard(
  outcome: AttemptEnding['outcome'],
  message: string,
  facts: Pick<AttemptEnding, 'startedAtMs' | 'finishedAtMs' | 'errorType' | 'causedByHost'>,
): AttemptEnding {
  return { outcome, message, exitCode: null, signal: '', ...facts };
}

/** Returns what the spool keeps of an attempt, apart from its report. */
export function spooled({ ref, leaseMs, atMostOnce }: HeldAttempt): Omit<SpoolRecord, 'report'> {
  return { ref, leaseMs, ...(atMostOnce ? { atMostOnce } : {}) };
}
