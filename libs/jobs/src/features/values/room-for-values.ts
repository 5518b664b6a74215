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
  const { values, valueUploads, runValues } = state;
  const usedBytes = values.usedBytes + valueUploads.reservedBytes;
  if (usedBytes + chargedValueBytes(sizeBytes) > budgetBytes) {
    return { code: 'valueBudgetExceeded', sizeBytes, usedBytes, unusedBytes: values.unusedBytes, budgetBytes };
  }
  const charge = valuesCharge(values.size + valueUploads.size + 1, runValues.hashCount);
  const full = state.backlog.memoryLimits.find(({ totalBytes }) => charge > totalBytes * MEMORY_SHARE);
  if (full !== undefined) return { code: 'valuesFull', memberId: full.memberId, count: values.size };
  return valueUploads.size >= MAX_VALUE_UPLOADS ? { code: 'valueUploadsFull', limit: MAX_VALUE_UPLOADS } : undefined;
}
