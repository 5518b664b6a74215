import { MAX_QUEUES_PER_LIMIT } from '@synod/jobs';
import type {
  DeleteLimit,
  JobCounts,
  LimitRecord,
  LimitSettings,
  PauseLimit,
  PauseLimitKey,
  ResetLimit,
  SetLimit,
  SetLimitKey,
} from '@synod/jobs';
import { MAX_RUNNING_MAX, MAX_RUNNING_PER_KEY_MAX, writeLimit } from '@synod/wire';
import type {
  WireDeleteLimitRequest,
  WireGetLimitKeyRequest,
  WireLimitInput,
  WireLimitSettings,
  WireListLimitKeysRequest,
  WirePauseLimitKeyRequest,
  WirePauseLimitRequest,
  WireResetLimitRequest,
  WireSetLimitKeyRequest,
  WireSetLimitRequest,
} from '@synod/wire';
import { REASON_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';
import { readKey, readKeyLimits, readKeyListing, readKeyPause } from './queue-keys.js';
import { NAME_RULE, readPauseDuration, readRate, readRevision } from './queues.js';

// Validates LimitService requests and converts named limits for responses. Each `…FromWire` function throws
// `invalidRequest` with all violations.

interface Named {
  readonly name: string;
}

/** Validates the limit's name, and the fields that `readFields` returns. */
function readRequest<Fields>(request: Named, readFields: (violations: Violations) => Fields): Named & Fields {
  const violations = new Violations();
  const name = violations.text('', 'name', request.name, NAME_RULE);
  const fields = readFields(violations);
  violations.throwIfAny();
  return { name, ...fields };
}

export function limitNameFromWire(request: Named): string {
  return readRequest(request, () => ({})).name;
}

export function setLimitFromWire(request: WireSetLimitRequest): SetLimit {
  return readRequest(request, (violations) => ({
    type: 'setLimit',
    settings: readSettings(request.settings, violations),
    ...readCondition(request, violations),
  }));
}

export function pauseLimitFromWire(request: WirePauseLimitRequest): PauseLimit {
  return readRequest(request, (violations) => {
    const reason = violations.text('', 'reason', request.reason, REASON_RULE);
    const forMs = readPauseDuration(request.forMs, violations);
    return { type: 'pauseLimit', paused: true, reason, ...(forMs !== undefined && { forMs }) };
  });
}

export function resumeLimitFromWire(request: Named): PauseLimit {
  return { type: 'pauseLimit', name: limitNameFromWire(request), paused: false, reason: '' };
}

export function resetLimitFromWire(request: WireResetLimitRequest): ResetLimit {
  return readRequest(request, (violations) => ({ type: 'resetLimit', ...readCondition(request, violations) }));
}

export function deleteLimitFromWire(request: WireDeleteLimitRequest): DeleteLimit {
  return readRequest(request, (violations) => ({
    type: 'deleteLimit',
    force: violations.flag('', 'force', request.force),
    ...readCondition(request, violations),
  }));
}

export function listLimitKeysFromWire(request: WireListLimitKeysRequest) {
  return readRequest(request, (violations) => readKeyListing(request, violations));
}

export function limitKeyFromWire(request: WireGetLimitKeyRequest) {
  return readRequest(request, (violations) => ({ limitKey: readKey(request, violations) }));
}

export function setLimitKeyFromWire(request: WireSetLimitKeyRequest): SetLimitKey {
  return readRequest(request, (violations) => ({ type: 'setLimitKey', ...readKeyLimits(request, violations) }));
}

export function pauseLimitKeyFromWire(request: WirePauseLimitKeyRequest): PauseLimitKey {
  return readRequest(request, (violations) => ({ type: 'pauseLimitKey', ...readKeyPause(request, violations) }));
}

export function resumeLimitKeyFromWire(request: WireGetLimitKeyRequest): PauseLimitKey {
  return { type: 'pauseLimitKey', ...limitKeyFromWire(request), paused: false, reason: '' };
}

export function limitToWire(record: LimitRecord, counts: JobCounts, set: string | undefined): WireLimitInput {
  return writeLimit({ ...record, ...counts, set });
}

function readCondition({ ifRevision }: { readonly ifRevision?: unknown }, violations: Violations) {
  const revision = readRevision(ifRevision, violations);
  return revision === undefined ? {} : { ifRevision: revision };
}

function readSettings(wire: WireLimitSettings | null | undefined, violations: Violations): LimitSettings {
  const integer = (field: string, value: unknown, max: number) =>
    violations.integer('settings', field, value ?? 0, { min: 0, max });
  return {
    queues: readQueues(wire?.queues ?? [], violations),
    maxRunning: integer('max_running', wire?.maxRunning, MAX_RUNNING_MAX),
    maxRunningPerKey: integer('max_running_per_key', wire?.maxRunningPerKey, MAX_RUNNING_PER_KEY_MAX),
    ...(wire?.rate && { rate: readRate(wire.rate, 'rate', violations) }),
    ...(wire?.ratePerKey && { ratePerKey: readRate(wire.ratePerKey, 'rate_per_key', violations) }),
  };
}

/** Sorts the queues and drops repeated ones, so that equal settings compare as equal. */
function readQueues(given: readonly string[], violations: Violations): string[] {
  const queues = [...new Set(given)];
  if (queues.length === 0) {
    violations.add('settings', 'queues', 'is empty: name the queues whose jobs share the limit');
  } else if (queues.length > MAX_QUEUES_PER_LIMIT) {
    violations.add('settings', 'queues', `must have at most ${MAX_QUEUES_PER_LIMIT} queues, not ${queues.length}`);
  } else {
    for (const queue of queues) violations.text('settings', `queues[${given.indexOf(queue)}]`, queue, NAME_RULE);
  }
  return queues.sort();
}
