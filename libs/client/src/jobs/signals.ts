import { callUnary } from '@synod/rpc';
import { readSignalJobResponse } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, invalid } from '../convert/checks.js';
import type { SignalResult } from '../generated/api-types.js';
import { generateKey } from '../submit/own-keys.js';
import { inputText } from '../values/write-json.js';

/** What a signal says. Without any of these options, it approves. */
export interface SignalOptions extends CallOptions {
  /** A value to encode as JSON. It becomes the result of the step or of `waitForSignal`, and may take up to 64 KiB. */
  readonly data?: unknown;
  /** The step's result as JSON text, in place of `data`. Use it for numbers with more digits than JavaScript holds. */
  readonly dataText?: string | undefined;
  /** If true, the step fails, or `waitForSignal` throws `SignalRejected`. */
  readonly reject?: boolean | undefined;
  /** A comment, which is stored with the signal and in the audit log. */
  readonly reason?: string | undefined;
  /**
   * With the same key, a repeated call has no effect even if the workflow or job was retried in between. After a
   * handler's restart, an early signal that equals the last round's needs a new key.
   */
  readonly idempotencyKey?: string | undefined;
}

/** @internal A checked signal, as a coordinator receives it. */
export interface SignalRequest {
  readonly jobId: string;
  readonly data: string;
  readonly reject: boolean;
  readonly reason: string;
  readonly sender: string;
  readonly idempotencyKey: string;
}

export async function signalJob(
  calls: Calls,
  jobId: string,
  sender: string,
  options: SignalOptions,
): Promise<SignalResult> {
  const request = signalRequest(jobId, sender, options);
  return readSignalJobResponse(
    await calls.write(({ jobs }, once) => callUnary(jobs, 'signalJob', request, once), options),
  );
}

/**
 * @internal
 * @throws SynodClientError `invalidArgument`
 */
export function signalRequest(
  jobId: string,
  sender: string,
  { data, dataText, reject = false, reason = '', idempotencyKey = generateKey() }: SignalOptions,
): SignalRequest {
  if (typeof reject !== 'boolean') throw invalid('reject', 'must be true or false');
  const request = { jobId, data: jsonOf(data, dataText), reject, reason, sender, idempotencyKey };
  checked('SignalJobRequest', request);
  return request;
}

function jsonOf(data: unknown, dataText: string | undefined): string {
  if (data === undefined) return dataText ?? '';
  if (dataText !== undefined) throw invalid('data', 'excludes `dataText`: give one of them');
  return inputText(data, 'data');
}
