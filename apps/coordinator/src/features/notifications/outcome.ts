/** The result of one attempt to deliver a message. */
export interface Outcome {
  /** Why delivery failed, or empty if it succeeded. Never includes the secret part of a URL. */
  readonly error: string;
  /** True if the failure is permanent, so that a retry would not help. */
  readonly isRefused: boolean;
  /** How long the receiver wants no further requests, if it said so. */
  readonly retryAfterMs?: number;
}

export const DELIVERED: Outcome = { error: '', isRefused: false };

/** How long a receiver may take to accept a connection or to answer a request. */
export const TIMEOUT_MS = 10_000;
