import { rateOf } from '@synod/jobs';
import type { JobsView, LimitSettings, QueueKeyRecord, SetupStatus } from '@synod/jobs';

/** A queue or a named limit, in the form in which both are explained. */
export interface Limiter {
  /** The word by which messages and the command line refer to it. */
  readonly kind: 'queue' | 'limit';
  readonly name: string;
  readonly settings: LimitSettings;
  readonly status: SetupStatus;
  /** The number of jobs that count against `settings.maxRunning`. */
  readonly running: number;
  /** The job's key, with its settings in this queue or limit. Undefined for a job without a key. */
  readonly key: QueueKeyRecord | undefined;
}

/** Returns everything that limits the jobs with this queue and key: the queue, and then its named limits. */
export function limitersOf(view: JobsView, queue: string, limitKey: string | undefined): Limiter[] {
  const record = view.queue(queue);
  if (record === undefined) return [];
  const { maxRunning, maxRunningPerKey, ratePerKey } = record.settings;
  const rate = rateOf(record.settings);
  const own: Limiter = {
    kind: 'queue',
    name: queue,
    settings: {
      queues: [queue],
      maxRunning,
      maxRunningPerKey,
      ...(rate && { rate }),
      ...(ratePerKey && { ratePerKey }),
    },
    status: record,
    running: record.counts.assigned + record.counts.running,
    key: limitKey === undefined ? undefined : view.queueKeys.get(queue, limitKey),
  };
  const named = (record.limits ?? [])
    .flatMap((name) => view.limits.get(name) ?? [])
    .map((limit): Limiter => ({
      kind: 'limit',
      name: limit.name,
      settings: limit.settings,
      status: limit,
      running: limit.running,
      key: limitKey === undefined ? undefined : view.limits.keys.get(limit.name, limitKey),
    }));
  return [own, ...named];
}

/** Returns how many more jobs the limiter's overall concurrency limit and rate allow to start, whether or not it is paused. */
export function roomOfLimiter({ settings: { maxRunning }, status: { tokens = Infinity }, running }: Limiter): number {
  return Math.min(maxRunning === 0 ? Infinity : Math.max(0, maxRunning - running), tokens);
}

/** Whether a concurrency limit or a rate applies to the job's key. */
export function isKeyLimited({ settings, key }: Limiter): boolean {
  return key !== undefined && (settings.maxRunningPerKey > 0 || settings.ratePerKey !== undefined || key.revision > 0);
}
