import { count, flag, only, optional, text } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { since } from '../../record-declarations/since.js';
import { applyTerms } from '../records/cluster/definition.js';
import { NAMED_LIMITS_LEVEL } from '../records/feature-levels.js';
import { limitSettings } from '../records/queues/limit.js';
import { keyLimits } from '../records/queues/queue-key.js';

const setLimit = record({
  type: only('setLimit'),
  name: text,
  settings: limitSettings,
  /** If set, the command is refused unless the limit has this revision. With 0, the limit must not exist yet. */
  ifRevision: optional(count),
  apply: optional(applyTerms),
});
/** Creates a named limit, or replaces all of its settings. Does not change whether the limit is paused. */
export type SetLimit = ValueOf<typeof setLimit>;

const pauseLimit = record({ type: only('pauseLimit'), name: text, paused: flag, reason: text, forMs: optional(count) });
/** Pauses or resumes all queues of a named limit, by the same rules as `PauseQueue`. */
export type PauseLimit = ValueOf<typeof pauseLimit>;

const resetLimit = record({ type: only('resetLimit'), name: text, ifRevision: optional(count) });
/** Removes the concurrency limits and rates of a named limit, and resumes it. Its queues and its keys' settings stay. */
export type ResetLimit = ValueOf<typeof resetLimit>;

const deleteLimit = record({
  type: only('deleteLimit'),
  name: text,
  ifRevision: optional(count),
  /** If true, the settings of the limit's keys are deleted too. Otherwise the command is refused while there are any. */
  force: flag,
  apply: optional(applyTerms),
});
export type DeleteLimit = ValueOf<typeof deleteLimit>;

const setLimitKey = record({
  type: only('setLimitKey'),
  name: text,
  limitKey: text,
  limits: keyLimits,
  ifRevision: optional(count),
});
/** Does for a named limit what `SetQueueKey` does for a queue. */
export type SetLimitKey = ValueOf<typeof setLimitKey>;

const pauseLimitKey = record({
  type: only('pauseLimitKey'),
  name: text,
  limitKey: text,
  paused: flag,
  reason: text,
  forMs: optional(count),
});
/** Does for a named limit what `PauseQueueKey` does for a queue. */
export type PauseLimitKey = ValueOf<typeof pauseLimitKey>;

const resetLimitKey = record({ type: only('resetLimitKey'), name: text, limitKey: text });
/** Does for a named limit what `ResetQueueKey` does for a queue. */
export type ResetLimitKey = ValueOf<typeof resetLimitKey>;

export type LimitKeyCommand = SetLimitKey | PauseLimitKey | ResetLimitKey;
export type LimitCommand = SetLimit | PauseLimit | ResetLimit | DeleteLimit | LimitKeyCommand;

export const LIMIT_COMMANDS = {
  setLimit: since(NAMED_LIMITS_LEVEL, setLimit),
  pauseLimit: since(NAMED_LIMITS_LEVEL, pauseLimit),
  resetLimit: since(NAMED_LIMITS_LEVEL, resetLimit),
  deleteLimit: since(NAMED_LIMITS_LEVEL, deleteLimit),
  setLimitKey: since(NAMED_LIMITS_LEVEL, setLimitKey),
  pauseLimitKey: since(NAMED_LIMITS_LEVEL, pauseLimitKey),
  resetLimitKey: since(NAMED_LIMITS_LEVEL, resetLimitKey),
};

export function isLimitCommand(command: { readonly type: string }): command is LimitCommand {
  return Object.hasOwn(LIMIT_COMMANDS, command.type);
}
