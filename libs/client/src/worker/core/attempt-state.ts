import type { WireAttemptEndInput } from '@synod/wire';

/**
 * Where an attempt is in its life on this worker. An attempt only moves forward, and may skip states:
 *
 *     waiting -> running -> stopping -> overdue -> returned -> ended
 *
 * The usual path is waiting, running, returned, ended. Only a waiting or an overdue attempt can end before its handler
 * has returned. `AttemptRunner` decides on each transition.
 */
export type AttemptState = Waiting | Running | Stopping | Overdue | Returned | Ended;

/** The attempt downloads its inputs or waits for a slot. Its handler has not been called, so it can be given back. */
interface Waiting {
  readonly kind: 'waiting';
  readonly start: undefined;
  readonly stop: undefined;
  readonly hasHandlerEnded: false;
}

/** The states in which the handler has been called. */
interface Started {
  readonly start: AttemptStart;
  /** Whether the handler itself has returned or thrown. Its middleware and its durable steps may still run. */
  readonly hasHandlerEnded: boolean;
}

/** The handler runs, and nothing has asked it to stop. */
interface Running extends Started {
  readonly kind: 'running';
  readonly stop: undefined;
}

/** The handler's signal has aborted, and the handler has its grace period to return. */
interface Stopping extends Started {
  readonly kind: 'stopping';
  readonly stop: StopRequest;
}

/** The handler has ignored its signal for the whole grace period. It keeps its slot until it returns. */
interface Overdue extends Started {
  readonly kind: 'overdue';
  readonly stop: StopRequest;
}

/** The handler, its middleware and its steps are done, and the slot is free. Safeguards or an upload may delay the report. */
interface Returned extends Started {
  readonly kind: 'returned';
  readonly stop: StopRequest | undefined;
  readonly hasHandlerEnded: true;
}

/** The outcome is decided and reported. The worker holds the attempt until the cluster has acknowledged the report. */
interface Ended {
  readonly kind: 'ended';
  /** Undefined if the handler was never called. */
  readonly start: AttemptStart | undefined;
  readonly stop: StopRequest | undefined;
  readonly hasHandlerEnded: boolean;
  /** Whether the attempt was reported while its handler was overdue, and that handler has still not returned. */
  readonly isOverdue: boolean;
}

/** The moment at which an attempt's handler was called. The attempt's timeout counts from here. */
export interface AttemptStart {
  /** In Unix milliseconds. */
  readonly wallMs: number;
  readonly monotonicMs: number;
  /** Whether the worker was in contact with the cluster. An at-least-once job needs no contact to start. */
  readonly wasInContact: boolean;
}

/** Why an attempt is asked to stop. */
export type StopReason =
  | { readonly cause: 'timedOut' | 'leaseLapsed' | 'outdated' | 'notHeld' | 'evicted' | 'stopped' | 'cancelled' }
  /** `end` is the outcome that the error has decided, whatever the handler does next. */
  | { readonly cause: 'uncaughtError'; readonly error: unknown; readonly end: WireAttemptEndInput };

export type StopCause = StopReason['cause'];

/** The first request to stop an attempt. A later request can only take the grace period away. */
export type StopRequest = StopReason & {
  /** When the grace period began, on the monotonic clock. */
  readonly askedAtMs: number;
  /** Whether the attempt was cancelled without a grace period. */
  readonly isForced: boolean;
};

export const WAITING: AttemptState = { kind: 'waiting', start: undefined, stop: undefined, hasHandlerEnded: false };

/** Whether the handler still runs after its grace period, whether or not the attempt has been reported. */
export function isOverdue(state: AttemptState): boolean {
  return state.kind === 'overdue' || (state.kind === 'ended' && state.isOverdue);
}

/** Whether the handler has been called, and the worker still waits for it, its middleware or its steps. */
export function occupiesSlot(state: AttemptState): boolean {
  return state.kind === 'running' || state.kind === 'stopping' || isOverdue(state);
}
