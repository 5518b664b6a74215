import type { MessagePort } from 'node:worker_threads';
import type { PlainSettings } from '@synod/rpc';
import type { WireAttemptRef, WireBallot, WireStoppedHandlerInput } from '@synod/wire';

/** What the standby thread gets for each worker. It watches the worker until `port` closes. */
export interface ThreadData {
  readonly workerId: string;
  readonly incarnation: number;
  readonly maxBlockedMs: number;
  /** How far `sharedClockMs` is ahead of the main thread's monotonic clock, on which all times are exchanged. */
  readonly clockOffsetMs: number;
  readonly sharedBuffer: SharedArrayBuffer;
  readonly port: MessagePort;
}

/** What the standby thread needs to speak for the worker. The main thread keeps it up to date. */
export interface Briefing {
  readonly clusterId: string;
  readonly heartbeatIntervalMs: number;
  /** The coordinator that holds the main thread's session. */
  readonly address: string;
  /**
   * An encoded SessionRequest with the worker's Hello, but without its stopped handlers. It lists no attempts, so the
   * coordinator resends them all.
   */
  readonly hello: Uint8Array;
  /** The stopped handlers that the main thread has listed. */
  readonly stoppedHandlers: readonly WireStoppedHandlerInput[];
  readonly leader: WireBallot | undefined;
  readonly settings: PlainSettings;
}

/** What the standby thread tells the main thread. */
export type ThreadEvent =
  /** Asks the main thread to show that its event loop runs, even if a test has stopped its timers. */
  | { readonly type: 'ping' }
  | {
      readonly type: 'acknowledged';
      readonly clusterId: string;
      readonly sentAtMs: number;
      readonly receivedAtMs: number;
      readonly leader: WireBallot | undefined;
    }
  /** The thread is opening a session, which will replace the main thread's session. */
  | { readonly type: 'tookOver' }
  /** The thread no longer watches this worker, because of an unexpected error. */
  | { readonly type: 'failed'; readonly error: string }
  /** A handler's grace period has ended, so the thread lists the handler and reports its attempt. */
  | { readonly type: 'overdue'; readonly ref: WireAttemptRef; readonly cause: 'cancelled' | 'timedOut' }
  | { readonly type: 'cancelled' | 'gaveBack'; readonly ref: WireAttemptRef };

/** The reason that `synod workers` shows while a blocked worker takes no jobs. */
export const BLOCKED_REASON = 'its event loop is blocked';

/** The message of an attempt that a blocked worker gives back. */
export const BLOCKED_BEFORE_START = "the worker's event loop was blocked before the attempt could start";
