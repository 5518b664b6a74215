import type {
  PauseQueue,
  QueueRecord,
  QueueSettings,
  RateLimit,
  RedriveQueue,
  ResetQueue,
  SetQueue,
} from '@synod/jobs';
import { NO_QUEUE_SETTINGS } from '@synod/jobs';
import { writeQueue, writeQueueSettings } from '@synod/wire';
import type {
  GivenQueueSettings,
  WirePauseQueueRequest,
  WireQueueInput,
  WireQueueSettings,
  WireQueueSettingsInput,
  WireRateLimit,
  WireRedriveQueueRequest,
  WireResetQueueRequest,
  WireSetQueueRequest,
} from '@synod/wire';
import {
  DELAY_MAX_MS,
  KEEP_JOBS_MAX,
  LOST_AFTER_MAX_MS,
  LOST_AFTER_MIN_MS,
  MAX_RUNNING_MAX,
  MAX_RUNNING_PER_KEY_MAX,
  MAX_UNFINISHED_MAX,
  PRIORITY_MAX,
  QUEUE_WEIGHT_MAX,
  RATE_PER_MAX_MS,
  RATE_TOKENS_MAX,
  REDRIVE_MAX,
} from '@synod/wire';
import { readGivenPlacement } from '../specs/placement.js';
import { QUEUE_RULE, REASON_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

// Validates QueueService requests and converts queues for responses. Each `…FromWire` function throws `invalidRequest`
// with all violations.

export const NAME_RULE = { ...QUEUE_RULE, required: true };

export function queueNameFromWire(request: { readonly queue: string }): string {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  violations.throwIfAny();
  return queue;
}

export function setQueueFromWire(request: WireSetQueueRequest): SetQueue {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const settings = request.settings ? readSettings(request.settings, violations) : NO_QUEUE_SETTINGS;
  if (!request.settings) violations.add('', 'settings', 'is missing: to remove all settings, reset the queue');
  const ifRevision = readRevision(request.ifRevision, violations);
  violations.throwIfAny();
  return { type: 'setQueue', queue, settings, ifRevision };
}

function readSettings(wire: WireQueueSettings, violations: Violations): QueueSettings {
  const integer = (field: string, value: unknown, max: number) =>
    violations.integer('settings', field, value, { min: 0, max });
  const lostAfterMs = integer('lost_after_ms', wire.lostAfterMs, LOST_AFTER_MAX_MS);
  if (lostAfterMs > 0 && lostAfterMs < LOST_AFTER_MIN_MS) {
    violations.add('settings', 'lost_after_ms', `must be 0 or at least ${LOST_AFTER_MIN_MS} ms, not ${lostAfterMs}`);
  }
  return {
    maxRunning: integer('max_running', wire.maxRunning, MAX_RUNNING_MAX),
    maxRunningPerKey: integer('max_running_per_key', wire.maxRunningPerKey, MAX_RUNNING_PER_KEY_MAX),
    rate: wire.rate ? readRate(wire.rate, 'rate', violations) : undefined,
    placement: readGivenPlacement(wire, 'settings', violations),
    lostAfterMs,
    ...readSharingSettings(wire, violations),
    ...readRetention(wire, violations),
    ...(wire.defaultRate && { defaultRate: readRate(wire.defaultRate, 'default_rate', violations) }),
  };
}

/** Reads the settings by which teams share a cluster. Unused settings are left out. */
function readSharingSettings(wire: WireQueueSettings, violations: Violations): Partial<QueueSettings> {
  const integer = (field: string, value: unknown, min: number, max: number) =>
    value === undefined || value === null ? undefined : violations.integer('settings', field, value, { min, max });
  const weight = integer('weight', wire.weight, 1, QUEUE_WEIGHT_MAX);
  const maxUnfinished = integer('max_unfinished', wire.maxUnfinished, 0, MAX_UNFINISHED_MAX) ?? 0;
  const maxPriority = integer('max_priority', wire.maxPriority, -PRIORITY_MAX, PRIORITY_MAX);
  return {
    ...(weight !== undefined && { weight }),
    ...(violations.flag('settings', 'fair', wire.fair) && { fair: true }),
    ...(wire.ratePerKey && { ratePerKey: readRate(wire.ratePerKey, 'rate_per_key', violations) }),
    ...(maxUnfinished > 0 && { maxUnfinished }),
    ...(maxPriority !== undefined && { maxPriority }),
  };
}

/** Reads the settings of retention. Unused settings are left out. */
function readRetention(wire: WireQueueSettings, violations: Violations): Partial<QueueSettings> {
  const duration = (field: string, value: unknown) => {
    if (value === undefined || value === null) return undefined;
    const durationMs = violations.unsigned('settings', field, value);
    if (durationMs > DELAY_MAX_MS) violations.add('settings', field, `must be at most 366 days, not ${durationMs} ms`);
    return durationMs;
  };
  const keepSucceededMs = duration('keep_succeeded_ms', wire.keepSucceededMs);
  const keepFailedMs = duration('keep_failed_ms', wire.keepFailedMs);
  const jobs = (field: string, value: unknown) =>
    value === undefined || value === null
      ? undefined
      : violations.integer('settings', field, value, { min: 0, max: KEEP_JOBS_MAX });
  const keepSucceededJobs = jobs('keep_succeeded_jobs', wire.keepSucceededJobs);
  const keepFailedJobs = jobs('keep_failed_jobs', wire.keepFailedJobs);
  return {
    ...(keepSucceededMs !== undefined && { keepSucceededMs }),
    ...(keepFailedMs !== undefined && { keepFailedMs }),
    ...(keepSucceededJobs !== undefined && { keepSucceededJobs }),
    ...(keepFailedJobs !== undefined && { keepFailedJobs }),
  };
}

export function readRate(wire: WireRateLimit, name: string, violations: Violations, parent = 'settings'): RateLimit {
  const integer = (field: string, value: unknown, max: number) =>
    violations.integer(parent, `${name}.${field}`, value, { min: 1, max });
  const tokens = integer('tokens', wire.tokens, RATE_TOKENS_MAX);
  const perMs = integer('per_ms', wire.perMs, RATE_PER_MAX_MS);
  const burst = wire.burst === 0 ? tokens : integer('burst', wire.burst, RATE_TOKENS_MAX);
  if (!violations.flag(parent, `${name}.fixed_window`, wire.fixedWindow)) return { tokens, perMs, burst };
  if (burst !== tokens) violations.add(parent, `${name}.burst`, 'must be left out with a fixed window');
  return { tokens, perMs, burst, fixedWindow: true };
}

export function readRevision(value: unknown, violations: Violations): number | undefined {
  return value === undefined || value === null ? undefined : violations.unsigned('', 'if_revision', value);
}

export function readPauseDuration(value: unknown, violations: Violations): number | undefined {
  const forMs = value === undefined ? undefined : violations.unsigned('', 'for_ms', value);
  if ((forMs ?? 0) > DELAY_MAX_MS) violations.add('', 'for_ms', `must be at most 366 days, not ${forMs} ms`);
  return forMs;
}

export function pauseQueueFromWire(request: WirePauseQueueRequest): PauseQueue {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const reason = violations.text('', 'reason', request.reason, REASON_RULE);
  const forMs = readPauseDuration(request.forMs, violations);
  violations.throwIfAny();
  return { type: 'pauseQueue', queue, paused: true, reason, ...(forMs !== undefined && { forMs }) };
}

export function resumeQueueFromWire(request: { readonly queue: string }): PauseQueue {
  return { type: 'pauseQueue', queue: queueNameFromWire(request), paused: false, reason: '' };
}

export function resetQueueFromWire(request: WireResetQueueRequest): ResetQueue {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const ifRevision = readRevision(request.ifRevision, violations);
  violations.throwIfAny();
  return { type: 'resetQueue', queue, ifRevision };
}

export function redriveQueueFromWire(request: WireRedriveQueueRequest): RedriveQueue {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const limit = violations.integer('', 'limit', request.limit, { min: 1, max: REDRIVE_MAX, fallback: REDRIVE_MAX });
  violations.throwIfAny();
  return { type: 'redriveQueue', queue, limit };
}

export function queueToWire(record: QueueRecord): WireQueueInput {
  const { counts, settings } = record;
  return writeQueue({
    ...record,
    settings: givenSettings(settings),
    waiting: counts.waiting,
    ready: counts.ready,
    running: counts.assigned + counts.running,
  });
}

export function queueSettingsToWire(settings: QueueSettings): WireQueueSettingsInput {
  return writeQueueSettings(givenSettings(settings));
}

function givenSettings({ placement, ...settings }: QueueSettings): GivenQueueSettings {
  return { ...settings, placement: placement?.policy, placementOptions: placement?.options };
}
