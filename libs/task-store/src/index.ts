export { openEmbeddedTaskStore } from './embedded-task-store.js';
export { cacheRecords, MEMCACHED_URL_FORM, parseMemcachedUrl } from './memcached/cached-task-store.js';
export type { CachedTaskStore } from './memcached/cached-task-store.js';
export { openRedisTaskStore } from './redis/redis-task-store.js';
export { describeRedis, parseRedisUrl, REDIS_URL_FORM } from './redis/redis-address.js';
export { TaskStoreError } from './task-store-error.js';
export type { FedTaskStore, ListedRecord, PruneOptions, RecordNote, TaskRecord, TaskStore } from './task-store.js';
