// The headers that identify a write, in gRPC and in HTTP (ADR 0103). Versions before 0.8 ignore them.

/** Random text that is the same in all tries of one write. A submission with an idempotency key needs none. */
export const WRITE_ID_HEADER = 'synod-write-id';
/** What GetStamp returned before the write's first try. */
export const WRITE_STAMP_HEADER = 'synod-write-stamp';
/** The number of the try, from 1. */
export const WRITE_TRY_HEADER = 'synod-write-try';

export const WRITE_HEADERS = [WRITE_ID_HEADER, WRITE_STAMP_HEADER, WRITE_TRY_HEADER] as const;
