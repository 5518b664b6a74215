// A submission may have thousands of small payloads for the value store. An upload costs two log entries and a write to
// the store whatever its size, so small values travel in batches.
import { callUnary } from '@synod/rpc';
import { VALUE_BATCH_MAX_BYTES, VALUE_BATCH_MAX_VALUES } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { toClientError } from '../connection/faults.js';
import { inParallel } from './in-parallel.js';
import { uploadValue } from './transfers.js';

/** Uploads values of at most 256 KiB each. A cluster before feature level 17 gets them one by one. @throws SynodClientError */
export function uploadSmallValues(calls: Calls, values: readonly Uint8Array[], options: CallOptions): Promise<void> {
  return uploadInBatches(
    values,
    (batch) => uploadBatch(calls, batch, options),
    (value) => uploadValue(calls, value, options),
  );
}

/** Uploads values in batches. `uploadOne` gets those that fit no batch, and those for which `uploadMany` gives false. */
export async function uploadInBatches(
  values: readonly Uint8Array[],
  uploadMany: (batch: Uint8Array[]) => Promise<boolean>,
  uploadOne: (value: Uint8Array) => Promise<unknown>,
): Promise<void> {
  const leftOver: Uint8Array[] = [];
  await inParallel(batchesOf(values), async (batch) => {
    const isStored = batch.length > 1 && (await uploadMany(batch));
    if (!isStored) leftOver.push(...batch);
  });
  await inParallel(leftOver, uploadOne);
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

/** Resolves with false if the cluster is too old for batches. */
async function uploadBatch(calls: Calls, values: Uint8Array[], options: CallOptions): Promise<boolean> {
  try {
    await calls.patiently(
      (coordinator, once) => callUnary(coordinator.values, 'uploadValues', { values }, once),
      options,
    );
    return true;
  } catch (error) {
    const { code, facts } = toClientError(error);
    if (code === 'unimplemented' || facts.reason === 'FEATURE_LEVEL_TOO_LOW') return false;
    throw error;
  }
}
