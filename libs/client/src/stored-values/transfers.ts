// A client's uploads and downloads of values. The deadline of such a call limits the time without progress, and not the
// time that the data takes.
import { checkedValue, receiveValue, sendValue, sourceOfBytes, TRANSFER_STALL_MS } from '@synod/rpc';
import { PAYLOAD_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { CallOptions, Calls, Outage } from '../connection/calls.js';
import { checked, invalid } from '../convert/checks.js';
import { abortedError, type SynodClientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type { ValueRef } from '../generated/api-types.js';
import { inParallel } from './in-parallel.js';

/** The job or schedule through which a stored value is read. It must name the value. */
export type ValueOwner = { readonly jobId: string } | { readonly scheduleId: string };

export interface DownloadOptions extends CallOptions {
  /** How long other coordinators are tried after a failure. Defaults to `deadlineMs`. */
  readonly retryForMs?: number;
  /** Whether the download counts among the client's limited transfers. One that its consumer can stall must not. */
  readonly waitsForTurn?: boolean;
}

/** @throws SynodClientError `invalidArgument` */
export function checkValueSize({ length }: Uint8Array): void {
  if (length > 0 && length <= VALUE_MAX_BYTES) return;
  throw invalid('value', `has ${length} bytes, but must have 1 to ${VALUE_MAX_BYTES}`);
}

/** Uploads the payloads that `detachLargePayloads` has returned. @throws SynodClientError */
export function uploadPayloads(calls: Calls, payloads: readonly Uint8Array[], options: CallOptions): Promise<void> {
  return inParallel(payloads, async (payload) => {
    try {
      await uploadValue(calls, payload, options);
    } catch (error) {
      if (!lacksValueStore(error)) throw error;
      const { message } = toClientError(error);
      // For such a cluster, the payload is simply too large. Programs know that refusal by its code.
      throw invalid(
        'handler.payload',
        `has ${payload.length} bytes; at most ${PAYLOAD_MAX_BYTES} are allowed. ${message}`,
      );
    }
  });
}

/** Whether an upload has failed because the cluster has no value store. */
export function lacksValueStore(error: unknown): boolean {
  return toClientError(error).facts.reason === 'NO_VALUE_STORE';
}

/** @throws SynodClientError */
export async function uploadValue(calls: Calls, bytes: Uint8Array, options: CallOptions): Promise<ValueRef> {
  const { signal, deadlineMs = calls.deadlineMs } = options;
  checkValueSize(bytes);
  const sizeBytes = bytes.length;
  let outage: Outage | undefined;
  for (;;) {
    const { coordinator, ...transfer } = await calls.channels.startTransferInTurn(signal);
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
      await outage.handleFailure(error, coordinator, signal);
    }
  }
}

/** Downloads a whole value into memory. @throws SynodClientError */
export async function readValue(
  calls: Calls,
  owner: ValueOwner,
  ref: ValueRef,
  options: DownloadOptions,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of downloadValue(calls, owner, ref, { ...options, waitsForTurn: true })) chunks.push(chunk);
  return Buffer.concat(chunks);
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
  { signal, deadlineMs = calls.deadlineMs, retryForMs = deadlineMs, waitsForTurn }: DownloadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const request = checked('DownloadValueRequest', { ...owner, sha256 });
  let yieldedBytes = 0;
  let outage: Outage | undefined;
  for (;;) {
    if (signal?.aborted) throw abortedError(signal);
    const { channels } = calls;
    const transfer = waitsForTurn ? await channels.startTransferInTurn(signal) : channels.startTransfer(signal);
    const limits = { signal: transfer.signal, stallMs: Math.min(deadlineMs, TRANSFER_STALL_MS) };
    let failure: SynodClientError;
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
      failure = toClientError(error);
    } finally {
      transfer.end(isComplete);
    }
    outage ??= calls.outage(retryForMs);
    await outage.handleFailure(failure, transfer.coordinator, signal);
  }
}
