import { TypedError } from '@synod/base';

/** An object in a listing. */
export interface StoredObject {
  readonly key: string;
  /** Set if this is a multipart upload that was never completed or aborted. It takes room, but can't be read. */
  readonly uploadId?: string;
}

/** Some consecutive bytes of an object, at least one. */
export interface ByteRange {
  readonly offset: number;
  readonly sizeBytes: number;
}

/**
 * Stores objects of any size under keys of the form `FOLDER/NAME`. A key is written only once. Every call rejects with
 * ValueStoreError `unavailable` if the store fails, or doesn't answer in time.
 */
export interface ValueStore {
  /** Creates the store's root directory if it doesn't exist. No other call does that. A bucket must already exist. */
  create(): Promise<void>;
  /**
   * Resolves once the object is durable. `body` must yield exactly `sizeBytes`, and is read only as fast as the store
   * takes it. If `body` throws, the call rejects with that error. A write that fails may leave an incomplete object.
   */
  write(key: string, body: AsyncIterable<Uint8Array>, sizeBytes: number): Promise<void>;
  /**
   * Yields the object's bytes, or those that it has in `range`. Throws ValueStoreError `missing` only if the store
   * certainly has no such object.
   */
  read(key: string, range?: ByteRange): AsyncGenerator<Uint8Array, void, undefined>;
  /** A quick check, which a mount's cache may mislead. Only `read` or `list` can show that an object is lost. */
  has(key: string): Promise<boolean>;
  /** Yields the folder's objects, in no particular order. A folder that doesn't exist has none. */
  list(folder: string): AsyncGenerator<StoredObject, void, undefined>;
  /** Yields the folder's unfinished multipart uploads. */
  listUploads(folder: string): AsyncGenerator<StoredObject, void, undefined>;
  /** Yields the names of the folders that may have objects. */
  folders(): AsyncGenerator<string, void, undefined>;
  /** Deletes an object, or aborts an unfinished upload. It is no error if there is none. */
  delete(object: StoredObject): Promise<void>;
  /** Closes the connections to the store. */
  close(): void;
}

export class ValueStoreError extends TypedError<{ readonly code: 'missing' | 'unavailable' }> {}

export function missing(key: string): ValueStoreError {
  return new ValueStoreError({ code: 'missing' }, `there is no object ${key}`);
}

export function unavailable(message: string, cause?: unknown): ValueStoreError {
  return new ValueStoreError({ code: 'unavailable' }, message, { cause });
}
