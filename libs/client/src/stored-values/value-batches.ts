// A submission may have thousands of small payloads for the value store. An upload costs two log entries and a write to
// the store whatever its size, so small values travel in batches.
import { callUnary } from '@synod/rpc';
import { VALUE_BATCH_MAX_BYTES, VALUE_BATCH_MAX_VALUES } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { inParallel } from './in-parallel.js';
import { uploadValue } from './transfers.js';

/** Uploads values of at most 256 KiB each. @throws SynodClientError */
export function uploadSmallValues(calls: Calls, values: readonly Uint8Array[], options: CallOptions): Promise<void> {
  return uploadInBatches(
    values,
    (batch) =>
      calls.patiently(
        (coordinator, once) => callUnary(coordinator.values, 'uploadValues', { values: batch }, once),
        options,
      ),
    (value) => uploadValue(calls, value, options),
  );
}

/** Uploads values in batches. `uploadOne` gets each value that would be alone in its batch. */
export async function uploadInBatches(
  values: readonly Uint8Array[],
  uploadMany: (batch: Uint8Array[]) => Promise<unknown>,
  uploadOne: (value: Uint8Array) => Promise<unknown>,
): Promise<void> {
  await inParallel(batchesOf(values), (batch) =>
    batch.length > 1 ? uploadMany(batch) : uploadOne(batch[0] as Uint8Array),
  );
}

function batchesOf(values: readonly Uint8Array[]): Uint8Array[][] {
  const batches: Uint8Array[][] = [];
  let sizeBytes = 0;
  for (const value of values) {
    const last = batches.at(-1);
    sizeBytes += value.length;
    if (last !== undefined && last.length < VALUE_BATCH_MAX_VALUES && sizeBytes <= VALUE_BATCH_MAX_BYTES) {
      last.push(value);
    } else {
      batches.push([value]);
      sizeBytes = value.length;
    }
  }
  return batches;
}
