import { Metadata } from '@grpc/grpc-js';
import { WRITE_ID_HEADER, WRITE_STAMP_HEADER, WRITE_TRY_HEADER } from '@synod/wire';

/** Identifies one try of a write (ADR 0103). */
export interface WriteIdentity {
  readonly id: string;
  readonly stamp: string;
  readonly tryNumber: number;
}

/** Returns a copy of `metadata` with the headers of this identity. */
export function withIdentity(metadata: Metadata | undefined, { id, stamp, tryNumber }: WriteIdentity): Metadata {
  const extended = metadata?.clone() ?? new Metadata();
  extended.set(WRITE_ID_HEADER, id);
  extended.set(WRITE_STAMP_HEADER, stamp);
  extended.set(WRITE_TRY_HEADER, String(tryNumber));
  return extended;
}
