import { apiError } from '@synod/rpc';
import type { RpcError } from '@synod/rpc';

export function storeUnavailable(coordinatorId: string, cause: string): RpcError {
  return apiError('VALUE_STORE_UNAVAILABLE', `Coordinator ${coordinatorId} can't use the value store: ${cause}.`);
}

export function valueUnknown(owner: string, sha256: string): RpcError {
  return apiError('VALUE_UNKNOWN', `The ${owner} names no value ${sha256}.`, { metadata: { sha256 } });
}

export function valueExpired(sha256: string): RpcError {
  const message = `The value ${sha256} has expired: values are kept for --keep-values-for after their last use.`;
  return apiError('VALUE_EXPIRED', message, { metadata: { sha256 } });
}

export type Loss = 'missing' | 'damaged';

export function valueLost(loss: Loss, sha256: string, place: string): RpcError {
  const message = `The value ${sha256} is ${loss} in the value store (${place}): restore that object, or upload the same content again.`;
  return apiError(loss === 'missing' ? 'VALUE_MISSING' : 'VALUE_DAMAGED', message, { metadata: { sha256 } });
}
