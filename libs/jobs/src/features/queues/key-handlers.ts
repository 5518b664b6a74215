import type { LimitKeyCommand, PauseLimitKey, SetLimitKey } from '../../model/commands/limit-commands.js';
import type { PauseQueueKey, QueueKeyCommand, SetQueueKey } from '../../model/commands/queue-key-commands.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { KEY_SETTINGS_SHARE_OF_QUEUE, keyLimits } from '../../model/records/queues/queue-key.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { isKeyPaused, NO_KEY_SETTINGS } from '../../model/tables/queues/key-setup.js';
import type { KeySettings, KeySetup } from '../../model/tables/queues/key-setup.js';
import type { Limiter } from '../../model/tables/queues/limiter.js';
import type { QueueSetup } from '../../model/tables/queues/queue-setup.js';
import { copyOfRate } from './copy-settings.js';
import { settleKey } from './settle-key.js';

type KeyCommand = QueueKeyCommand | LimitKeyCommand;

export function changeQueueKey(state: JobsState, entry: EntryContext, command: QueueKeyCommand): StoredReply {
  const { queue } = command;
  const known = state.queues.find(queue);
  if (!known?.setup?.allowsKeySettings) return { type: 'refused', refusal: { code: 'keysNotTracked', queue } };
  return changeKey(state, entry, known, command);
}

/**
 * Sets, pauses, resumes or resets one limit key of a queue or named limit that allows keys to have settings. The reply
 * has the revision of the key's limits.
 */
export function changeKey(state: JobsState, entry: EntryContext, limiter: Limiter, command: KeyCommand): StoredReply {
  const { limitKey } = command;
  const setup = limiter.setup as QueueSetup;
  const before = setup.settingsOfKey(limitKey);
  const refusal = staleRevision(before, command) ?? lackOfRoom(state, setup, before, command);
  if (refusal !== undefined) return { type: 'refused', refusal };
  const after = changedSettings(state, entry, before, command);
  state.keySetups.set(limiter, limitKey, after, entry.timeMs);
  settleKey(state, entry, limiter, limitKey);
  return { type: 'queueChanged', revision: after.revision };
}

/** Ends a key's timed pause, and leaves a manual pause. Returns how many of the key's jobs may start now. */
export function endTimedKeyPause(state: JobsState, entry: EntryContext, { queue, key, settings }: KeySetup): number {
  entry.subject = `queue ${queue}`;
  const limiter = state.limiterOf(queue) as Limiter;
  state.keySetups.set(limiter, key, withoutTimedPause(settings), entry.timeMs);
  return settleKey(state, entry, limiter, key);
}

/** Returns a refusal if a queue with these settings would no longer track the keys that have settings of their own. */
export function refusalOfUntracking(
  state: JobsState,
  queue: string,
  settings: QueueSettings,
): CommandRefusal | undefined {
  const count = state.queues.find(queue)?.setup?.keys.size ?? 0;
  return count > 0 && settings.maxRunningPerKey === 0 ? { code: 'keysHaveSettings', queue, count } : undefined;
}

function staleRevision({ revision }: KeySettings, command: KeyCommand): CommandRefusal | undefined {
  const expected = 'limits' in command ? command.ifRevision : undefined;
  return expected === undefined || expected === revision ? undefined : { code: 'revisionMismatch', revision };
}

function lackOfRoom(
  { keySetups, options }: JobsState,
  { keys }: QueueSetup,
  before: KeySettings,
  command: KeyCommand,
): CommandRefusal | undefined {
  if (before.revision > 0 || isKeyPaused(before) || !addsSetting(command)) return undefined;
  const limitOfQueue = Math.floor(options.maxKeySettings * KEY_SETTINGS_SHARE_OF_QUEUE);
  if (keys.size >= limitOfQueue) {
    const owner = 'queue' in command ? { queue: command.queue } : { limitName: command.name };
    return { code: 'tooManyKeySettings', limit: limitOfQueue, ...owner };
  }
  const limit = options.maxKeySettings;
  return keySetups.size >= limit ? { code: 'tooManyKeySettings', limit } : undefined;
}

function addsSetting(command: KeyCommand): boolean {
  if ('limits' in command) return command.limits.maxRunning !== undefined || command.limits.rate !== undefined;
  return 'paused' in command && command.paused && command.forMs !== 0;
}

function changedSettings(state: JobsState, entry: EntryContext, before: KeySettings, command: KeyCommand): KeySettings {
  if ('limits' in command) return withLimits(state, before, command);
  return 'paused' in command ? withPause(before, command, entry.timeMs) : NO_KEY_SETTINGS;
}

function withLimits(state: JobsState, before: KeySettings, command: SetQueueKey | SetLimitKey): KeySettings {
  const { maxRunning, rate } = command.limits;
  const limits = { ...(maxRunning !== undefined && { maxRunning }), ...(rate && { rate: copyOfRate(rate) }) };
  if (keyLimits.equal(limits, before.limits)) return before;
  return { ...before, limits, revision: addsSetting(command) ? state.nextOrder() : 0 };
}

/** Returns a key's settings after a pause or a resumption. A new timed pause never shortens the key's current one. */
function withPause(
  before: KeySettings,
  { paused, reason, forMs }: PauseQueueKey | PauseLimitKey,
  timeMs: number,
): KeySettings {
  if (!paused) return { limits: before.limits, revision: before.revision };
  if (forMs === undefined) return { ...before, manualPause: { reason } };
  if (forMs === 0) return withoutTimedPause(before);
  const untilMs = timeMs + forMs;
  return untilMs > (before.timedPause?.untilMs ?? 0) ? { ...before, timedPause: { untilMs, reason } } : before;
}

function withoutTimedPause({ timedPause: _timedPause, ...others }: KeySettings): KeySettings {
  return others;
}
