import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { WRITE_ID_HEADER, WRITE_STAMP_HEADER, WRITE_TRY_HEADER } from '@synod/wire';

/** What a caller says about its write. */
export interface GivenIdentity {
  readonly id?: string | undefined;
  readonly stamp: number;
  readonly tryNumber?: number | undefined;
}

/** A short id would be no secret, and would let a stored hash confirm a guess about a request that holds a secret. */
const ID = /^[\w.:-]{16,128}$/;
const POSITIVE_INTEGER = /^[1-9]\d{0,14}$/;

/** Returns the identity in a call's headers, or undefined if it has none. Throws if a header is invalid or missing. */
export function identityIn({ metadata }: Pick<CallContext, 'metadata'>): GivenIdentity | undefined {
  const id = metadata.get(WRITE_ID_HEADER)[0]?.toString();
  const stamp = metadata.get(WRITE_STAMP_HEADER)[0]?.toString();
  const tryNumber = metadata.get(WRITE_TRY_HEADER)[0]?.toString();
  if (id === undefined && stamp === undefined && tryNumber === undefined) return undefined;
  if (id !== undefined && !ID.test(id)) throw invalidWriteId();
  if (stamp === undefined || !POSITIVE_INTEGER.test(stamp)) {
    const description = 'must be the stamp that GET /v1/cluster/stamp or GetStamp returned before the first try';
    throw invalidArgument([{ field: WRITE_STAMP_HEADER, description }]);
  }
  if (tryNumber !== undefined && !POSITIVE_INTEGER.test(tryNumber)) {
    throw invalidArgument([{ field: WRITE_TRY_HEADER, description: 'must be the number of the try, from 1' }]);
  }
  return { id, stamp: Number(stamp), tryNumber: tryNumber === undefined ? undefined : Number(tryNumber) };
}

export function invalidWriteId(): Error {
  const description = 'must be a random text of 16 to 128 letters, digits, dots, colons, - and _, such as a UUID';
  return invalidArgument([{ field: WRITE_ID_HEADER, description }]);
}
