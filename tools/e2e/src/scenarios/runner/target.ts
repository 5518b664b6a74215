import { HANG_LIMIT_MS } from '@synod/testkit';
import type { Fields } from './table.js';

/** How long an action waits for a job. */
export const WAIT_LIMIT_MS = Number(process.env.SYNOD_E2E_WAIT_MS ?? HANG_LIMIT_MS);

/** A call of a client's method. The methods `runJobs`, `notes` and `resume` control the scenario's scripts instead. */
export interface Call {
  readonly method: string;
  readonly argument?: unknown;
  readonly options?: Fields | undefined;
  readonly topic?: string | undefined;
  readonly data?: unknown;
}

export interface Refusal {
  readonly code: string;
  readonly reason: string;
  readonly message: string;
  readonly field: string | undefined;
}

export interface Outcome {
  readonly answer?: unknown;
  readonly refusal?: Refusal;
}

/** Performs the calls of one scenario, on a cluster or on a test client. */
export type Target = (call: Call) => Promise<Outcome>;
