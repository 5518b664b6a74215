import { methodShape } from '@synod/wire';
import { REQUEST_LIMITS, scanRequest } from '../large-messages/scan-request.js';

/** What the scans of large requests have found, so that no request is scanned twice. */
const decodedSizes = new WeakMap<Uint8Array, number>();

/** Returns the check for the encoded requests of a method, given its path such as `/synod.v1.JobService/GetJob`. */
export function requestCheck(path: string): ((bytes: Uint8Array) => void) | undefined {
  const [, service = '', method = ''] = /(\w+)\/(\w+)$/.exec(path) ?? [];
  // The handler of SubmitStream scans each message itself, so that a refusal doesn't end the stream.
  if (method === 'SubmitStream') return undefined;
  const { request } = methodShape(service, method);
  // The lists that members send each other are bounded in bytes, and have no limit on their length.
  const limits = service === 'PaxosService' ? { ...REQUEST_LIMITS, maxListItems: Infinity } : REQUEST_LIMITS;
  return (bytes) => {
    const decodedBytes = scanRequest(request, bytes, limits);
    if (decodedBytes > 0) decodedSizes.set(bytes, decodedBytes);
  };
}

/** The memory that a request which has passed its check will take once it is decoded, or 0 for a small request. */
export function decodedBytesOf(request: Uint8Array): number {
  return decodedSizes.get(request) ?? 0;
}
