// The hand-written types to which the generated types of a job's spec refer.

/** A task that calls the function which a {@link SynodWorker} registered under the name `handler`. */
export interface HandlerTaskSpec {
  readonly handler: string;
  /** The handler's input. Above 256 KiB, and up to 64 MiB, the client uploads it to the cluster's value store. */
  readonly payload?: Uint8Array;
  /**
   * A value to encode as JSON and send as the payload. Use it instead of `payload`. When the job is fetched later, the
   * encoded bytes appear in `payload`, and `json` is absent.
   */
  readonly json?: unknown;
  /**
   * If true, the payload is secret, and only the handler receives it. Anyone who reads the job sees `[synod:secret]`
   * instead.
   */
  readonly secretPayload?: boolean;
  /**
   * Names a payload in the value store, in place of `payload`. A job or schedule that is read has it instead of a large
   * payload. Read its bytes with `client.downloadValue`.
   */
  readonly payloadRef?: { readonly sha256: string; readonly sizeBytes: number; readonly expired?: boolean };
}

/**
 * A value for a parameter. It is sent as text, so give a string or a bigint for a number of more than 15 digits, and a
 * string such as `2026-12-20` for a date.
 */
export type ParameterValue = string | number | bigint | boolean;

/** Values for parameters, by name. */
export type ParameterValues = Readonly<Record<string, ParameterValue>>;

/**
 * How a workflow step must have ended for a step that depends on it to run. A skipped step counts as `succeeded`, and a
 * cancelled step as `failed`. `ran` is like `succeeded`, except that a skipped step makes its dependent skip too.
 * `watched` is like `succeeded`, except that a failed step starts its dependent at once, whatever its other needs are.
 */
export type NeededEnd = 'succeeded' | 'ran' | 'failed' | 'finished' | 'watched';

/** Resource amounts by name: `cpu` in processors, `memory` in bytes, and `gpu` or any other name as a count. */
export type Resources = Readonly<Record<string, number>>;
