// A client's uploads and downloads of values. The deadline of such a call limits the time without progress, and not the
// time that the data takes.
import { checkedValue, receiveValue, sendValue, sourceOfBytes, TRANSFER_STALL_MS } from '@synod/rpc';
import { VALUE_MAX_BYTES } from '@synod/wire';
import type { CallOptions, Calls, Outage } from '../calls.js';
import { checked, invalid } from '../convert/checks.js';
import { abortedError, clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../faults.js';
import type { ValueRef } from '../generated/api-types.js';

/** The job or schedule through which a stored value is read. It must name the value. */
export type ValueOwner = { readonly jobId: string } | { readonly scheduleId: string };

export interface DownloadOptions extends CallOptions {
  /** How long other coordinators are tried after a failure. Defaults to `deadlineMs`. */
  readonly retryForMs?: number;
}

/** @throws SynodClientError */
export async function uploadValue(calls: Calls, bytes: Uint8Array, options: CallOptions): Promise<ValueRef> {
  const { signal, deadlineMs = calls.deadlineMs } = options;
  const sizeBytes = bytes.length;
  if (sizeBytes === 0 || sizeBytes > VALUE_MAX_BYTES) {
    throw invalid('value', `has ${sizeBytes} bytes, but must have 1 to ${VALUE_MAX_BYTES}`);
  }
  let outage: Outage | undefined;
  for (;;) {
    const coordinator = calls.channels.current();
    const transfer = calls.channels.startTransfer(coordinator, signal);
    try {
      const ref = await sendValue((done) => transfer.client.uploadValue(done), { sizeBytes }, sourceOfBytes(bytes), {
        signal: transfer.signal,
        stallMs: Math.min(deadlineMs, TRANSFER_STALL_MS),
      });
      transfer.end(true);
      calls.answered();
      return ref;
    } catch (error) {
      transfer.end(false);
      outage ??= calls.outage(deadlineMs);
      await outage.handleFailure(explained(error), coordinator, signal);
    }
  }
}

/**
 * Yields a value's bytes, each exactly once, even after a switch to another coordinator.
 * @throws SynodClientError
 */
export async function* downloadValue(
  calls: Calls,
  owner: ValueOwner,
  ref: ValueRef,
  options: DownloadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* checkedValue(receiveWithFailover(calls, owner, ref, options), ref);
  } catch (error) {
    throw toClientError(error);
  }
}

async function* receiveWithFailover(
  calls: Calls,
  owner: ValueOwner,
  { sha256 }: ValueRef,
  { signal, deadlineMs = calls.deadlineMs, retryForMs = deadlineMs }: DownloadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const request = checked('DownloadValueRequest', { ...owner, sha256 });
  let yieldedBytes = 0;
  let outage: Outage | undefined;
  for (;;) {
    if (signal?.aborted) throw abortedError(signal);
    const coordinator = calls.channels.current();
    const transfer = calls.channels.startTransfer(coordinator, signal);
    const limits = { signal: transfer.signal, stallMs: Math.min(deadlineMs, TRANSFER_STALL_MS) };
    let isComplete = false;
    try {
      let receivedBytes = 0;
      for await (const data of receiveValue(transfer.client.downloadValue(request), limits)) {
        calls.answered();
        receivedBytes += data.length;
        if (receivedBytes <= yieldedBytes) continue;
        const unseen = data.subarray(data.length - (receivedBytes - yieldedBytes));
        yieldedBytes = receivedBytes;
        outage = undefined;
        yield unseen;
      }
      isComplete = true;
      return;
    } catch (error) {
      outage ??= calls.outage(retryForMs);
      await outage.handleFailure(explained(error), coordinator, signal);
    } finally {
      transfer.end(isComplete);
    }
  }
}

/** Converts the error of a transfer. A coordinator that is too old for values gives no advice of its own. */
function explained(error: unknown): SynodClientError {
  const fault = toClientError(error);
  if (fault.code !== 'unimplemented' && fault.facts.reason !== 'FEATURE_LEVEL_TOO_LOW') return fault;
  const message = 'this cluster is too old to store large values: upgrade all coordinators, and set `--value-store`';
  return clientError('failedPrecondition', message, { reason: 'FEATURE_LEVEL_TOO_LOW', cause: error });
}
