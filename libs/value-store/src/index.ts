export { parseLocation } from './location.js';
export { openValueStore } from './open-value-store.js';
export type { ValueStoreOptions } from './open-value-store.js';
export { ValueStoreError } from './value-store.js';
export type { ByteRange, StoredObject, ValueStore } from './value-store.js';
