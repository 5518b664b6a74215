// The rows of a checkpoint, for `@synod/migrations`, which builds them from older formats.
export { stateCounters } from './model/jobs-state.js';
export type { StateCounters } from './model/jobs-state.js';
export { checkpointKey, COUNTERS_KEY } from './model/rows/checkpoint-keys.js';
export type { RowKind } from './model/rows/rows.js';
export { JOB_ROWS } from './model/storage/job-entry.js';
export { SESSION_ROWS } from './model/tables/client-sessions.js';
export type { SessionRow } from './model/tables/client-sessions.js';
export { KEY_ROWS } from './model/tables/keys/earlier-keys.js';
export { QUEUE_ROWS } from './model/tables/queues/queue-setup.js';
export { SCHEDULE_ROWS } from './model/tables/schedules/schedule-entry.js';
export { NODE_ROWS } from './model/tables/workers/node-table.js';
export { WORKER_ROWS } from './model/tables/workers/worker-entry.js';
