export { openEmbeddedTaskStore } from './embedded-task-store.js';
export type { EmbeddedTaskStoreOptions } from './embedded-task-store.js';
export { cacheRecords, MEMCACHED_URL_FORM, parseMemcachedUrl } from './memcached/cached-task-store.js';
export type { CachedTaskStore, RecordCacheOptions } from './memcached/cached-task-store.js';
export { openRedisTaskStore } from './redis/redis-task-store.js';
export type { RedisTaskStoreOptions } from './redis/redis-task-store.js';
export { describeRedis, parseRedisUrl, REDIS_URL_FORM } from './redis/redis-address.js';
export { TaskStoreError } from './task-store-error.js';
export type { TaskStoreFacts } from './task-store-error.js';
export type {
  BlobRange,
  BlobSource,
  FedTaskStore,
  ListedRecord,
  ListRecordsOptions,
  PruneOptions,
  RecordNote,
  TaskRecord,
  TaskStore,
  TaskStoreStats,
} from './task-store.js';
