import type { KeyLimits, PauseQueueKey, SetQueueKey } from '@synod/jobs';
import { KEY_PAUSE_REASON_MAX_CHARACTERS, MAX_RUNNING_PER_KEY_MAX } from '@synod/wire';
import type {
  WireGetQueueKeyRequest,
  WireKeyLimits,
  WireListQueueKeysRequest,
  WirePauseQueueKeyRequest,
  WireSetQueueKeyRequest,
} from '@synod/wire';
import { LIMIT_KEY_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';
import { NAME_RULE, readPauseDuration, readRate, readRevision } from './queues.js';

// Validates the requests for the limit keys of a queue. Each `…FromWire` function throws `invalidRequest` with all
// violations. The `read…` functions serve the keys of named limits too.

const KEY_RULE = { ...LIMIT_KEY_RULE, required: true };
const PAGE_SIZE_RULE = { min: 1, max: 1_000, fallback: 100 };

/** Which keys a listing asks for. An empty `afterKey` means the first page, and an empty `search` all keys. */
export interface KeyListing {
  readonly pageSize: number;
  readonly afterKey: string;
  readonly search: string;
  /** Whether only the paused keys are listed. */
  readonly paused: boolean;
}

interface InQueue {
  readonly queue: string;
}

/** Validates the queue's name, and the fields that `readFields` returns. */
function readRequest<Fields>(request: InQueue, readFields: (violations: Violations) => Fields): InQueue & Fields {
  const violations = new Violations();
  const queue = violations.text('', 'queue', request.queue, NAME_RULE);
  const fields = readFields(violations);
  violations.throwIfAny();
  return { queue, ...fields };
}

export function listQueueKeysFromWire(request: WireListQueueKeysRequest) {
  return readRequest(request, (violations) => readKeyListing(request, violations));
}

export function queueKeyFromWire(request: WireGetQueueKeyRequest) {
  return readRequest(request, (violations) => ({ limitKey: readKey(request, violations) }));
}

export function setQueueKeyFromWire(request: WireSetQueueKeyRequest): SetQueueKey {
  return readRequest(request, (violations) => ({ type: 'setQueueKey', ...readKeyLimits(request, violations) }));
}

export function pauseQueueKeyFromWire(request: WirePauseQueueKeyRequest): PauseQueueKey {
  return readRequest(request, (violations) => ({ type: 'pauseQueueKey', ...readKeyPause(request, violations) }));
}

export function resumeQueueKeyFromWire(request: WireGetQueueKeyRequest): PauseQueueKey {
  return { type: 'pauseQueueKey', ...queueKeyFromWire(request), paused: false, reason: '' };
}

export function readKey({ limitKey }: { readonly limitKey: string }, violations: Violations): string {
  return violations.text('', 'limit_key', limitKey, KEY_RULE);
}

export function readKeyListing(request: Omit<WireListQueueKeysRequest, 'queue'>, violations: Violations): KeyListing {
  return {
    pageSize: violations.integer('', 'page_size', request.pageSize, PAGE_SIZE_RULE),
    afterKey: violations.text('', 'page_token', request.pageToken, LIMIT_KEY_RULE),
    search: violations.text('', 'search', request.search, LIMIT_KEY_RULE),
    paused: request.paused,
  };
}

export function readKeyLimits(request: Omit<WireSetQueueKeyRequest, 'queue'>, violations: Violations) {
  const limitKey = readKey(request, violations);
  const limits = request.limits ? readLimits(request.limits, violations) : {};
  if (!request.limits) violations.add('', 'limits', "is missing: to remove the key's limits, reset the key");
  const ifRevision = readRevision(request.ifRevision, violations);
  return { limitKey, limits, ...(ifRevision !== undefined && { ifRevision }) };
}

export function readKeyPause(request: Omit<WirePauseQueueKeyRequest, 'queue'>, violations: Violations) {
  const limitKey = readKey(request, violations);
  const reason = violations.text('', 'reason', request.reason, { maxCharacters: KEY_PAUSE_REASON_MAX_CHARACTERS });
  const forMs = readPauseDuration(request.forMs, violations);
  return { limitKey, paused: true, reason, ...(forMs !== undefined && { forMs }) };
}

function readLimits({ maxRunning, rate }: WireKeyLimits, violations: Violations): KeyLimits {
  if (maxRunning === 0) {
    violations.add(
      'limits',
      'max_running',
      "can't be 0: pause the key to stop it, or leave this out for the limit of all keys",
    );
  } else if (maxRunning !== undefined) {
    violations.integer('limits', 'max_running', maxRunning, { min: 1, max: MAX_RUNNING_PER_KEY_MAX });
  }
  return {
    ...(maxRunning !== undefined && { maxRunning }),
    ...(rate && { rate: readRate(rate, 'rate', violations, 'limits') }),
  };
}
