import type { JobSpec, Schedule, ScheduleSpec } from '@synod/client';
import { plainName } from '@synod/job-file';
import { DEFAULT_QUEUE, KILL_GRACE_DEFAULT_MS, LOST_AFTER_DEFAULT_MS, LOST_ATTEMPTS_DEFAULT } from '@synod/wire';
import type { ImportOptions } from './import-options.js';
import { MAIL_LABEL } from './mail-to.js';

/** Schedule settings that a crontab can't express. A re-import preserves them. */
const RULES: readonly string[] = ['overlap', 'params', 'webhook', 'keepRuns', 'description'];
/** More such settings, which a schedule that runs only on request can't have. */
const TIMED_RULES: readonly string[] = [
  'catchUp',
  'catchUpWindowMs',
  'jitterMs',
  'startAtMs',
  'endAtMs',
  'maxRuns',
  'lateMs',
  'workdays',
  'onDayOff',
];
/** Job fields that the import derives from the crontab line. */
const CRONTAB_FIELDS: readonly string[] = ['exec', 'http', 'handler', 'labels', 'workerLabels', 'queue', 'onFailure'];

/** The defaults that the cluster fills in for every job. They don't count as changes by the user. */
const CLUSTER_DEFAULTS: Readonly<Record<string, unknown>> = {
  queue: DEFAULT_QUEUE,
  mode: 'oneLiveHolder',
  lostAfterMs: LOST_AFTER_DEFAULT_MS,
  killGraceMs: KILL_GRACE_DEFAULT_MS,
  maxLostAttempts: LOST_ATTEMPTS_DEFAULT,
};

/**
 * When a crontab is imported again, keeps the changes that users made to a schedule since the last import, by merging
 * them into the newly imported spec. Flags given to the import command override those changes.
 */
export function withChanges(
  fresh: ScheduleSpec,
  before: Schedule,
  { overlap, timeoutMs, retries, queue }: ImportOptions,
): { readonly spec: ScheduleSpec; readonly kept: readonly string[]; readonly removed: readonly string[] } {
  const overridden = new Set([
    ...(overlap === undefined ? [] : ['overlap']),
    ...(timeoutMs === undefined ? [] : ['startToCloseTimeoutMs']),
    ...(retries === undefined ? [] : ['retry']),
  ]);
  const timed = timedChanges(before.spec);
  const isOnRequest = 'onRequest' in fresh.timing;
  const rules = {
    ...changed(before.spec, (key) => RULES.includes(key) && !overridden.has(key)),
    ...(isOnRequest ? {} : timed),
  };
  const options = changed(before.spec.job, (key) => !CRONTAB_FIELDS.includes(key) && !overridden.has(key));
  const ownQueue = queue === undefined ? changed(before.spec.job, (key) => key === 'queue') : {};
  const { onFailure } = before.spec.job;
  const ownFailure = onFailure === undefined || isMail(onFailure) ? {} : { onFailure };
  const { [MAIL_LABEL]: _, ...labels } = before.spec.job.labels ?? {};
  const job = {
    ...fresh.job,
    ...options,
    ...ownQueue,
    ...ownFailure,
    labels: { ...labels, ...fresh.job.labels },
    workerLabels: { ...before.spec.job.workerLabels, ...fresh.job.workerLabels },
    exec: {
      ...limitsOf(before.spec.job),
      ...('exec' in fresh.job ? fresh.job.exec : undefined),
      ...secretsOf(before.spec.job, fresh.job),
    },
  } as JobSpec;
  const dst = !isOnRequest && 'cron' in before.spec.timing ? before.spec.timing.dst : undefined;
  const spec = { ...fresh, ...rules, timing: { ...fresh.timing, ...(dst === undefined ? {} : { dst }) }, job };
  const differing = Object.entries({ ...rules, ...options, ...ownQueue, ...ownFailure }).filter(
    ([key, value]) => (fresh as unknown as Readonly<Record<string, unknown>>)[key] !== value,
  );
  const kept = [...(before.paused ? ['paused'] : []), ...differing.map(([key, value]) => textOf(key, value))];
  return { spec, kept, removed: isOnRequest ? Object.keys(timed).map(plainName) : [] };
}

/** Returns the {@link TIMED_RULES} that users have set. The import itself sets `catchUp: none`. */
function timedChanges(spec: ScheduleSpec): Readonly<Record<string, unknown>> {
  if ('onRequest' in spec.timing) return {};
  return changed(spec, (key) => TIMED_RULES.includes(key) && !(key === 'catchUp' && spec.catchUp === 'none'));
}

/** Returns the fields that pass `isKept` and differ from the cluster's defaults. */
function changed(fields: object, isKept: (key: string) => boolean): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(fields).filter(([key, value]) => isKept(key) && value !== '' && value !== CLUSTER_DEFAULTS[key]),
  );
}

/**
 * Whether this is an on-failure job that sends mail. Earlier versions of the crontab import created such a job for
 * MAILTO, whereas the import now creates a notification.
 */
export function isMail(job: JobSpec): boolean {
  return 'exec' in job && job.exec?.env?.['MAILTO'] !== undefined;
}

function limitsOf(job: JobSpec): object {
  const { limits, cwd } = ('exec' in job ? job.exec : undefined) ?? {};
  return { ...(limits === undefined ? {} : { limits }), ...(cwd === undefined ? {} : { cwd }) };
}

/**
 * When a crontab is imported again, copies the existing job's secret settings to the newly imported job, `fresh`. A
 * variable that is marked as secret stays marked, but a value from the crontab replaces its old value. A variable that
 * is read from a secret file ignores the crontab's value.
 */
function secretsOf({ exec }: JobSpec, fresh: JobSpec): object {
  const { env = {}, secrets, secretEnv, secretStdin } = exec ?? {};
  if (!secrets && !secretEnv && !secretStdin) return {};
  const marked = Object.entries(env).filter(([name]) => secretEnv?.includes(name));
  const others = Object.entries(fresh.exec?.env ?? {}).filter(([name]) => !Object.hasOwn(secrets ?? {}, name));
  return { env: Object.fromEntries([...marked, ...others]), secrets, secretEnv, secretStdin };
}

function textOf(key: string, value: unknown): string {
  const isShort = typeof value === 'string' || typeof value === 'number';
  return isShort ? `${plainName(key)} ${value}` : plainName(key);
}
