import { TypedError } from '@synod/base';

/** Why a value was not transferred. The three codes that start with `value` are also the error types of attempts. */
export type ValueTransferCode =
  /** The store or the cluster is unavailable, or the store is full. A later try may succeed. */
  | 'unavailable'
  | 'valueMissing'
  | 'valueDamaged'
  | 'valueExpired'
  /** The cluster says that the attempt is not this worker's, or doesn't name the value. */
  | 'attemptNotHeld'
  /** Every coordinator would refuse the request again. */
  | 'refused'
  /** The caller's signal was aborted. */
  | 'aborted';

/** The failure of a transfer. The message is the coordinator's, and doesn't say what the value is for. */
export class ValueTransferError extends TypedError<{ readonly code: ValueTransferCode }> {}

/** The target of a download. Its content is valid only after the download has resolved. */
export interface ValueSink {
  /** Discards whatever has been written. It is called before each try, including the first. */
  start(): void | Promise<void>;
  /** Appends a copy of a chunk, which may belong to the cache. The next chunk is not read before the promise resolves. */
  write(data: Uint8Array): void | Promise<void>;
}

/** Returns a sink that fills `bytes`, which must have the size of the value. */
export function sinkInto(bytes: Uint8Array): ValueSink {
  let length = 0;
  return {
    start() {
      length = 0;
    },
    write(data) {
      bytes.set(data, length);
      length += data.length;
    },
  };
}

export function transferAborted(): ValueTransferError {
  return new ValueTransferError({ code: 'aborted' }, 'The transfer was aborted.');
}
