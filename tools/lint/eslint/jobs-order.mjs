// An ESLint rule that keeps the imports in libs/jobs/src pointing in one direction. libs/jobs/README.md explains the
// order.
import { folderOrder } from './folder-order.mjs';

/** Records of different subjects refer to each other, so this folder's subfolders share its place in the order. */
const RECORDS = 'model/records';

/** Every folder, lowest first. A file imports only from its own folder and from folders that are listed before it. */
const ORDER = [
  'collections',
  'record-declarations',

  RECORDS,
  'model/commands',
  'model/rows',
  'model/storage',
  'model/tables',
  'model/tables/backlog',
  'model/tables/keys',
  'model/tables/queues',
  'model/tables/schedules',
  'model/tables/values',
  'model/tables/workers',
  'model/tables/jobs',
  'model',

  'services/placement',
  'services/parameters',
  'services/notifications',
  'services/secrets',
  'services/sweeps',
  'services/run-days',
  'services/used-days',
  'services/values',

  'life-cycle',

  'features/backlog',
  'features/idempotency-keys',
  'features/bundles',
  'features/unique-jobs',
  'features/queues',
  'features/limits',
  'features/signals',
  'features/durable-steps/outcomes',
  'features/durable-steps/signals',
  'features/durable-steps/messages',
  'features/durable-steps/calls',
  'features/durable-steps/select',
  'features/durable-steps',
  'features/run-waits',
  'features/outdated-runs',
  'features/workflows',
  'features/durable-steps/retry',
  'features/pods',
  'features/workers',
  'features/worker-holds',
  'features/recalls',
  'features/schedules',
  'features/webhooks',
  'features/workdays',
  'features/definitions',
  'features/jobs',
  'features/deletion',
  'features/feature-levels',
  'features/backup',
  'features/cluster-time',
  'features/access',
  'features/writes',

  'checkpoints',
  'state-machine',
  '.',
];

export const jobsOrder = folderOrder({
  source: 'libs/jobs/src',
  declaredIn: 'tools/lint/eslint/jobs-order.mjs',
  order: ORDER,
  undivided: [RECORDS],
});
