import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { chargedValueBytes, MAX_VALUE_UPLOADS } from '../../model/records/values/value-store.js';
import { valuesCharge } from '../../model/tables/backlog/memory-charges.js';

/** The records of values may take this share of a voter's memory limit. Changing it needs a new feature level. */
const MEMORY_SHARE = 1 / 4;

/** Returns why the cluster has no room for another value of this size, or undefined if it has. */
export function refuseWithoutRoom(
  state: JobsState,
  sizeBytes: number,
  budgetBytes: number,
): CommandRefusal | undefined {
  const { values, valueUploads } = state;
  const usedBytes = values.usedBytes + valueUploads.reservedBytes;
  if (usedBytes + chargedValueBytes(sizeBytes) > budgetBytes) {
    return { code: 'valueBudgetExceeded', sizeBytes, usedBytes, unusedBytes: values.unusedBytes, budgetBytes };
  }
  const refusal = refuseWithoutMemory(state, valueUploads.size + 1);
  if (refusal !== undefined) return refusal;
  return valueUploads.size >= MAX_VALUE_UPLOADS ? { code: 'valueUploadsFull', limit: MAX_VALUE_UPLOADS } : undefined;
}

/** Returns a refusal if some voter has no memory for the records of `count` more values. */
export function refuseWithoutMemory(state: JobsState, count: number): CommandRefusal | undefined {
  const { values, runValues } = state;
  const charge = valuesCharge(values.size + count, runValues.hashCount);
  const full = state.backlog.memoryLimits.find(({ totalBytes }) => charge > totalBytes * MEMORY_SHARE);
  return full && { code: 'valuesFull', memberId: full.memberId, count: values.size };
}
