import type { AttemptRef } from '@synod/jobs';
import { workerLeaseMs } from '@synod/rpc';
import { attemptKey } from '../storage/data-directory.js';
import type { AttemptEnding, AttemptProcess, StopOrder } from '../guard/guard-protocol.js';
import type { AssignedSpec } from './assigned-spec.js';

/**
 * The phase of an attempt that this agent is responsible for.
 *
 *   waiting   assigned, but waiting for a lease, for free capacity or for a guard
 *   ordered   sent to the guard
 *   running   the guard has started its process
 *   ended     finished; its report waits for a coordinator's acknowledgement
 */
export type Phase = 'waiting' | 'ordered' | 'running' | 'ended';

export interface HeldAttempt {
  readonly key: string;
  readonly ref: AttemptRef;
  /** Duration of the worker lease, counted from when the last acknowledged heartbeat was sent. 0 means no lease. */
  readonly leaseMs: number;
  /** A drain lets an at-most-once attempt finish, because a stopped attempt could never be retried. */
  readonly atMostOnce: boolean;
  phase: Phase;
  /** The job to run. Cleared once the attempt is sent to the guard. */
  spec: AssignedSpec | undefined;
  /** The attempt's process, once the guard has started it. */
  process: AttemptProcess | null;
  /** True if the cluster no longer considers this attempt current. It is then stopped, and its end is not reported. */
  outdated: boolean;
  /** The stop order already sent, kept so that it can be resent after the guard reconnects. */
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
    phase,
    spec,
    process: null,
    outdated: false,
    stop: undefined,
  };
}

/** Builds the ending for an attempt that no guard will report: it never started, or its guard died. */
export function endingWithoutGuard(
  outcome: AttemptEnding['outcome'],
  message: string,
  facts: Pick<AttemptEnding, 'startedAtMs' | 'finishedAtMs' | 'errorType'>,
): AttemptEnding {
  return { outcome, message, exitCode: null, signal: '', ...facts };
}
