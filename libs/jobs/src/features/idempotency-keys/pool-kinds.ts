// Decides whether an idempotency key is a user's or a generated one. A change of these rules needs a new feature level.
import type { JobsState } from '../../model/jobs-state.js';
import { LASTING_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import {
  GENERATED_KEY_LIFETIME_MS,
  GENERATED_KEY_PREFIX,
  isMarkedKey,
} from '../../model/records/jobs/idempotency-key.js';
import type { KeyPoolKind } from '../../model/records/jobs/idempotency-key.js';

type Level = Pick<JobsState, 'featureLevel'>;

/**
 * Each Celery worker that sees a cancellation submits a report, with a key that merges the reports. The queue's name
 * begins with the application's queue prefix, if it has one.
 */
const CELERY_REPORTS = { queue: /^(?:[\w-]+\.)?celery\.revoked$/, keyPrefix: 'celery:' };
/** The BullMQ backend triggers the successor of a scheduler's run with this key, so that two upserts add one run. */
const BULLMQ_SUCCESSOR_KEY = /^replaces j[0-9a-z]{16}$/;

/** Returns the pool for the key of a submission or a message. */
export function poolKindOf(
  { featureLevel }: Level,
  key: string,
  lifetimeMs: number | undefined,
  queue: string,
): KeyPoolKind {
  if (isMarkedKey(key)) return 'generated';
  const hasGeneratedLifetime = lifetimeMs === GENERATED_KEY_LIFETIME_MS;
  if (featureLevel < LASTING_KEYS_LEVEL) return hasGeneratedLifetime ? 'generated' : 'user';
  // The key that a coordinator derives from a write's id has a hash in place of the UUID.
  if (hasGeneratedLifetime && key.startsWith(GENERATED_KEY_PREFIX)) return 'generated';
  return key.startsWith(CELERY_REPORTS.keyPrefix) && CELERY_REPORTS.queue.test(queue) ? 'generated' : 'user';
}

export function poolKindOfTrigger({ featureLevel }: Level, key: string): KeyPoolKind {
  if (featureLevel < LASTING_KEYS_LEVEL) return 'user';
  return isMarkedKey(key) || BULLMQ_SUCCESSOR_KEY.test(key) ? 'generated' : 'user';
}

export function poolKindOfBackfill(key: string): KeyPoolKind {
  return isMarkedKey(key) ? 'generated' : 'user';
}
