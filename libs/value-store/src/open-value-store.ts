import type { Timers } from '@synod/base';
import type { ProxySettings } from '@synod/outbound';
import { DirectoryStore } from './directory-store.js';
import type { RoomCheck } from './directory-store.js';
import type { StoreLocation } from './location.js';
import type { ValueStore } from './value-store.js';

export interface ValueStoreOptions {
  readonly timers: Timers;
  /** How long one request or file operation may take. Defaults to 30 s. */
  readonly timeoutMs?: number;
  readonly proxy?: ProxySettings | undefined;
  /** Called before each write to a file of a directory store. */
  readonly requireRoom?: RoomCheck;
}

const DEFAULT_TIMEOUT_MS = 30_000;

/** Opens a store without contacting it, so this succeeds while the store is down. */
export async function openValueStore(location: StoreLocation, options: ValueStoreOptions): Promise<ValueStore> {
  const { timers, timeoutMs = DEFAULT_TIMEOUT_MS, proxy, requireRoom } = options;
  if (location.kind === 'directory') return new DirectoryStore(location.name, { timers, timeoutMs }, requireRoom);
  // The S3 library is large, so it is loaded only when it is needed.
  const { S3Store } = await import('./s3-store.js');
  return new S3Store(location, { timers, timeoutMs }, proxy);
}
