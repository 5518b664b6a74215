// The arguments of clients, workers and submitters. An option of the kind `any` is checked where it is used.
import { submitOptionHint } from '../convert/field-hints.js';
import { CHECKED_LATER, needed, optional, options } from './check-arguments.js';
import { CALL, CALL_OPTIONS } from './common-rules.js';

const JOB_ID = needed('jobId');
const WORKER_ID = needed('workerId');
const KEYS = { idempotencyKey: 'key', idempotencyKeyLifetimeMs: 'number' } as const;
const SUBMIT = { ...KEYS, file: 'string', ...CALL } as const;

const CLIENT_OPTIONS = {
  addresses: 'list',
  security: 'object',
  token: 'string',
  identityTokenFile: 'string',
  deadlineMs: 'number',
  connectDeadlineMs: 'number',
  submitter: 'string',
  onUnavailable: 'function',
  submitMiddleware: 'any',
  inheritLimitKey: 'boolean',
} as const;

export const CLIENT_OPTION_NAMES = Object.keys(CLIENT_OPTIONS);

/** Advice for options that users expect from other libraries, or from the Python worker. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['address', "write addresses: ['host:port']"],
  ['concurrency', "set a worker's capacity"],
  ['queues', 'a worker takes the jobs of its handlers from all queues that its token allows'],
]);

export const checkClientOptions = options(CLIENT_OPTIONS, (name) => HINTS.get(name));

/** A worker accepts a client's options too, so that one object can tell both how to connect. */
export const checkWorkerOptions = options(
  {
    handlers: 'any',
    workerId: 'any',
    capacity: 'any',
    prefetch: 'boolean',
    labels: 'object',
    resources: 'object',
    keep: 'any',
    middleware: 'any',
    onStart: 'any',
    onStop: 'any',
    log: 'any',
    maxBlockedMs: 'any',
    disableSafeguards: 'any',
    onDisconnected: 'function',
    isAdapter: 'boolean',
    ...CLIENT_OPTIONS,
  },
  (name) => HINTS.get(name),
);

export const checkStopOptions = options({ graceMs: 'number' });

export const checkTestClientOptions = options({
  handlers: 'any',
  middleware: 'any',
  submitMiddleware: 'any',
  inheritLimitKey: 'boolean',
  interruptSteps: 'boolean',
  disableSafeguards: 'any',
});

export const checkSecurityOptions = options({
  tlsCertFile: 'string',
  tlsKeyFile: 'string',
  tlsCaFile: 'string',
  insecure: 'boolean',
  clusterKeyFile: 'string',
});

export const CLIENT_CALLS = {
  submit: [CHECKED_LATER, options(SUBMIT, submitOptionHint)],
  submitMany: [CHECKED_LATER, options(SUBMIT, submitOptionHint)],
  submitBatch: [CHECKED_LATER, options(SUBMIT, submitOptionHint)],
  run: [CHECKED_LATER, options({ timeoutMs: 'number', ...SUBMIT }, submitOptionHint)],
  resubmit: [JOB_ID, options({ idempotencyKey: 'key', ...CALL })],
  plan: [CHECKED_LATER, CALL_OPTIONS],
  uploadFiles: [CHECKED_LATER, options({ cwd: 'any', ...CALL })],
  uploadValue: [CHECKED_LATER, CALL_OPTIONS],
  get: [JOB_ID, options({ loadResult: 'boolean', ...CALL })],
  wait: [JOB_ID, options({ timeoutMs: 'number', loadResult: 'boolean', signal: 'signal' })],
  explain: [JOB_ID, CALL_OPTIONS],
  lines: [JOB_ID, optional('query', 'object'), CALL_OPTIONS],
  checkFence: [JOB_ID, needed('fencingToken'), CALL_OPTIONS],
  cancel: [JOB_ID, options({ reason: 'string', force: 'boolean', ifRevision: 'number', ...CALL })],
  delete: [JOB_ID, options({ immediate: 'boolean', ifRevision: 'number', ...CALL })],
  retry: [
    JOB_ID,
    options({
      ifRevision: 'number',
      failedItemsOnly: 'boolean',
      spec: 'object',
      file: 'string',
      alsoFrom: 'list',
      markSucceeded: 'list',
      keepResults: 'boolean',
      fromEntry: 'string',
      fresh: 'boolean',
      dryRun: 'boolean',
      ...CALL,
    }),
  ],
  change: [
    JOB_ID,
    options({
      priority: 'number',
      queue: 'string',
      delayMs: 'number',
      payload: 'any',
      json: 'any',
      fresh: 'boolean',
      fencingToken: 'string',
      releaseKey: 'boolean',
      clearOutput: 'boolean',
      keptOutput: 'list',
      ifRevision: 'number',
      ...CALL,
    }),
  ],
  signal: [
    JOB_ID,
    options({
      data: 'any',
      dataText: 'string',
      reject: 'boolean',
      reason: 'string',
      idempotencyKey: 'key',
      ...CALL,
    }),
  ],
  send: [
    CHECKED_LATER,
    CHECKED_LATER,
    CHECKED_LATER,
    options({ ...KEYS, dataText: 'string', ...CALL }, submitOptionHint),
  ],
  workers: [options({ includeGone: 'boolean', ...CALL })],
  worker: [WORKER_ID, CALL_OPTIONS],
  setWorkerScheduling: [WORKER_ID, needed('change', 'object'), CALL_OPTIONS],
  clusterStatus: [CALL_OPTIONS],
  showPlacement: [needed('query', 'object'), CALL_OPTIONS],
  simulatePlacement: [needed('query', 'object'), CALL_OPTIONS],
  transferLeadership: [optional('to', 'string'), CALL_OPTIONS],
  inviteMember: [optional('ttlMs', 'number'), options({ certificate: 'object', ...CALL })],
  removeMember: [needed('id'), CALL_OPTIONS],
  releaseCluster: [options({ dryRun: 'boolean', ...CALL })],
  setBacklogBudget: [needed('budgetBytes', 'number'), CALL_OPTIONS],
  resetTime: [CALL_OPTIONS],
  adoptValueStore: [CALL_OPTIONS],
} as const;

export const CLIENT_CALLS_WITHOUT_PROMISE = {
  downloadValue: [needed('owner', 'object'), needed('ref', 'object'), CALL_OPTIONS],
  submitter: [
    options({ maxBatchJobs: 'number', maxInFlightBatches: 'number', maxPendingJobs: 'number', submitter: 'string' }),
  ],
  list: [optional('filter', 'object'), options({ onNotKept: 'function' })],
  logs: [
    JOB_ID,
    options({
      attempt: 'number',
      fromAttempt: 'number',
      follow: 'boolean',
      lossless: 'boolean',
      positions: 'object',
      cursor: 'string',
      children: 'boolean',
      signal: 'signal',
    }),
  ],
  progress: [JOB_ID, options({ follow: 'boolean', quietBytes: 'number', signal: 'signal' })],
  watchEvents: [
    options({
      onStart: 'function',
      cursor: 'string',
      jobIds: 'list',
      types: 'list',
      queue: 'string',
      schedule: 'string',
      parent: 'string',
      everyMs: 'number',
      withJobs: 'boolean',
      signal: 'signal',
    }),
  ],
  backup: [optional('key', 'string')],
} as const;

export const SUBMITTER_CALLS = {
  submit: [CHECKED_LATER],
  submitMany: [CHECKED_LATER],
} as const;
