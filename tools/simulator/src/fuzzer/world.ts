import { SECRETS_LABELS } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import type { WireHelloInput } from '@synod/wire';

// The names of the fuzzer's world. There are few of each kind, so that things collide. Some are another name plus a
// suffix, to catch checkpoint keys that collide because they are built by appending to a name.

export const QUEUES = ['default', 'default.2'] as const;
export const SCHEDULES = ['nightly', 'nightly.2'] as const;
/** The schedules of a log with pipelines. Each may wait for those before it. */
export const PIPELINES: readonly string[] = ['ingest', 'ingest.sum', 'report'];
export const PIPELINE_QUEUE = 'pipelines';
/** No request limits or pauses this queue, so that retries of nested workflows are seldom refused. */
export const NESTING_QUEUE = 'nested';
/** The queue of the jobs that are meant to be prefetched. The other queues usually have a setting that rules that out. */
export const SHORT_QUEUE = 'short';
export const LIMITS = ['customer', 'customer.2'] as const;
export const KEYS = ['key', 'key/2'] as const;
/** An idempotency key as a library generates it. */
export const GENERATED_KEY = 'synod-auto-0b9e4c1a-7d52-4f3e-9a68-c2d41e5f7b80';
/** These differ from the unique keys, whose model knows no aliases. */
export const ALIASES = ['alias-1', 'alias-2', 'alias-3', 'alias-4'];
export const WORKERS = ['w1', 'w1.2'] as const;
export const LAUNCHER = 'k1';
export const COORDINATORS = ['c1', 'c1/2'] as const;
export const TOKENS = ['t1', 't1/2'] as const;
export const SECRETS = ['db', 'db.2'] as const;
export const BUNDLES = ['a'.repeat(64), 'b'.repeat(64)] as const;
export const VALUES = [
  { sha256: 'c'.repeat(64), sizeBytes: 300_000 },
  { sha256: 'd'.repeat(64), sizeBytes: 300_000 },
  { sha256: 'e'.repeat(64), sizeBytes: 300_000 },
] as const;
export const HANDLERS = ['mail', 'bill'] as const;
/** The handler of the jobs that are meant to be prefetched. */
export const SHORT_HANDLER = 'ping';
export const WORKDAY_SETS = ['bank'] as const;
export const NOTIFICATIONS = ['on-call', 'on-call.2'] as const;
/** All kinds of journal entry share these names, so that writes are repeated and kinds change. */
export const ENTRY_NAMES = ['a', 'b', 'c'] as const;
/** The signals that selects wait for. One has the name of an entry. */
export const SIGNAL_NAMES = ['stop', ENTRY_NAMES[0]] as const;
export const TOPICS = ['a', 'b'] as const;

/** A Friday, shortly before midnight in UTC, so that logs meet a new day and a weekend. */
export const START_MS = Date.UTC(2026, 0, 2, 23, 59, 30);

/** Returns every job in the state, child jobs included, or only the descendants of `parent`. */
export function jobsInState(view: JobsView, parent?: string): readonly JobRecord[] {
  return view
    .listJobs({ states: [], queue: '', ...(parent !== undefined && { parent }) }, undefined, 10_000)
    .flatMap((job) => (job.parts === undefined ? [job] : [job, ...jobsInState(view, job.jobId)]));
}

/** Returns the Hello of a worker that can run every kind of job. The two workers are in different zones. */
export function capableWorker(workerId: string) {
  return {
    workerId,
    labels: { zone: workerId === WORKERS[0] ? 'a' : 'b', ...SECRETS_LABELS },
    capacity: 100,
    runsExec: true,
    runsHttp: true,
    runsParts: true,
    handlers: [...HANDLERS, SHORT_HANDLER],
    resources: { cpu: 2, gpu: 2 },
    features: [
      'scripts',
      'params',
      'webhooks',
      'prefetch',
      'recalls',
      'files',
      'fetch',
      'containers',
      'snoozing',
      'journals',
      'journalsV2',
      'journalsV3',
      'values',
      'storedMessages',
    ],
  } satisfies WireHelloInput;
}
