import { CONTAINER_KEYS } from './containers.js';
import { ENVIRONMENT_KEYS } from './environment.js';
import { keysOf } from './fields.js';
import { PAYLOAD_KEYS } from './handlers.js';

/** Where a job stands in its file, which decides the keys that it may have. */
export type JobRole = 'submitted' | 'step' | 'scheduled' | 'onFailure';

/** The top-level keys that define things by name. */
export const SECTION_KEYS = ['queues', 'limits', 'schedules', 'notifications', 'workdays'] as const;
export const IDEMPOTENCY_KEYS = ['idempotencyKey', 'idempotencyKeyLifetime'] as const;

export const ORDER_KEYS: readonly string[] = ['needs', 'when', 'forEach', 'always', 'allowFailure'];
export const STEP_KEYS: readonly string[] = ['name', ...ORDER_KEYS];
/** The keys that only a step that is a workflow may have. */
export const NESTED_KEYS: readonly string[] = ['with', 'result'];
export const TASK_KEYS: readonly string[] = ['exec', 'script', 'http', 'handler', 'wait', 'jobs', 'workflow'];

export const JOB_KEYS: readonly string[] = [
  'exec',
  'script',
  'http',
  'handler',
  ...PAYLOAD_KEYS,
  'secretPayload',
  'retries',
  'fetch',
  'outputs',
  ...CONTAINER_KEYS,
  ...keysOf('JobSpec').filter((key) => key !== 'workflow'),
  'jobs',
  'workflow',
  ...NESTED_KEYS,
  ...ENVIRONMENT_KEYS,
  ...STEP_KEYS,
];

/** The settings of a whole workflow that suit every run of a schedule. They may stand beside its `jobs` or `job`. */
export const RUN_KEYS: readonly string[] = [
  'name',
  'queue',
  'labels',
  'workerLabels',
  'priority',
  'timeout',
  'delay',
  'onFailure',
  'waitForWorker',
  'keep',
];

/**
 * The top-level keys of a job file that configure a whole workflow. They apply when the file's `jobs` are the steps of
 * a workflow.
 */
export const WORKFLOW_KEYS: readonly string[] = [
  ...RUN_KEYS,
  'description',
  'runAt',
  'uniqueKey',
  'onDuplicate',
  'maxDelay',
  'uniqueFor',
];

const SUBMISSION_KEYS = [
  'uniqueKey',
  'onDuplicate',
  'maxDelay',
  'maxDelayMs',
  'uniqueFor',
  'uniqueForMs',
  'consumer',
  'params',
  'paramValues',
];

/** The keys of a job that the cluster refuses in each role. Its messages say why, so the reader lets them pass. */
const REFUSED_KEYS: Readonly<Record<JobRole, readonly string[]>> = {
  submitted: [],
  step: [...SUBMISSION_KEYS, 'onFailure'],
  scheduled: [...SUBMISSION_KEYS, 'alias', ...ORDER_KEYS, ...NESTED_KEYS, 'workflow', 'wait', 'runAt', 'runAtMs'],
  onFailure: [...SUBMISSION_KEYS, 'alias', ...ORDER_KEYS, ...NESTED_KEYS, 'workflow', 'wait', 'onFailure', 'jobs'],
};

/** Returns those of `keys` that work in a job with this role. */
export function keysFor(role: JobRole, keys: readonly string[]): readonly string[] {
  return keys.filter((key) => !REFUSED_KEYS[role].includes(key));
}
