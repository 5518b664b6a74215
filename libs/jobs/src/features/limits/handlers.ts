import type { LimitCommand, PauseLimit, SetLimit } from '../../model/commands/limit-commands.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_LIMITS_PER_QUEUE, MAX_NAMED_LIMITS } from '../../model/records/queues/limit.js';
import type { LimitSettings } from '../../model/records/queues/limit.js';
import type { LimitEntry } from '../../model/tables/queues/limit-entry.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import { copyOfRate } from '../queues/copy-settings.js';
import { queueChanged } from '../queues/handlers.js';
import { changeKey } from '../queues/key-handlers.js';
import { needSameIndexes, reindex } from '../queues/reindex.js';

export function applyLimitCommand(state: JobsState, entry: EntryContext, command: LimitCommand): StoredReply {
  const refusal = refusalOfLimitCommand(state, command);
  if (refusal !== undefined) return { type: 'refused', refusal };
  const limit = state.limits.find(command.name) ?? state.limits.create(command.name);
  switch (command.type) {
    case 'setLimit':
      setLimit(state, entry, limit, copyOfSettings(command.settings));
      break;
    case 'pauseLimit':
      pauseLimit(state, entry, limit, command);
      break;
    case 'resetLimit':
      resumeLimit(state, entry, limit);
      setLimit(state, entry, limit, { queues: limit.queues, maxRunning: 0, maxRunningPerKey: 0 });
      break;
    case 'deleteLimit':
      deleteLimit(state, entry, limit);
      return { type: 'queueChanged', revision: 0 };
    default:
      return changeKey(state, entry, limit, command);
  }
  return { type: 'queueChanged', revision: limit.setup.revision };
}

/** Returns why a command can't change its limit now. The commands for single keys have further checks. */
function refusalOfLimitCommand(state: JobsState, command: LimitCommand): CommandRefusal | undefined {
  const { name } = command;
  const limit = state.limits.find(name);
  if (limit === undefined && command.type !== 'setLimit') return { code: 'limitUnknown', name };
  if ('limitKey' in command || command.type === 'pauseLimit') return undefined;
  const revision = limit?.setup.revision ?? 0;
  if ((command.ifRevision ?? revision) !== revision) return { code: 'revisionMismatch', revision };
  if (command.type === 'setLimit') return lackOfRoom(state, limit, command);
  return command.type === 'deleteLimit'
    ? refusalOfDeletion(limit as LimitEntry, { force: command.force, isPruned: command.apply !== undefined })
    : undefined;
}

/** Ends the limit's timed pause, if it has one. A manual pause stays. */
export function endTimedLimitPause(state: JobsState, entry: EntryContext, limit: LimitEntry): void {
  if (limit.setup.timedPause === undefined) return;
  state.setups.setTimedPause(limit.setup, undefined, entry.timeMs);
  membersChanged(entry, limit.members);
}

function lackOfRoom(state: JobsState, limit: LimitEntry | undefined, command: SetLimit): CommandRefusal | undefined {
  if (limit === undefined && state.limits.size >= MAX_NAMED_LIMITS) {
    return { code: 'tooManyLimits', limit: MAX_NAMED_LIMITS };
  }
  const queue = command.settings.queues.find((name) => {
    const others = state.queues.find(name)?.limits.filter((other) => other !== limit) ?? [];
    return others.length >= MAX_LIMITS_PER_QUEUE;
  });
  return queue === undefined ? undefined : { code: 'queueInTooManyLimits', queue, limit: MAX_LIMITS_PER_QUEUE };
}

/** Deleting a limit ends its pause and the pauses of its keys, which must not happen in passing. */
export function refusalOfDeletion(
  { name, setup }: LimitEntry,
  { force = false, isPruned = false },
): CommandRefusal | undefined {
  if (isPruned && setup.isPaused) return { code: 'limitIsPaused', name };
  const count = setup.keys.size;
  return count === 0 || force ? undefined : { code: 'limitHasKeySettings', name, count };
}

function setLimit(state: JobsState, entry: EntryContext, limit: LimitEntry, settings: LimitSettings): void {
  const formerSettings = limit.setup.settings;
  const formerMembers = limit.members;
  state.limits.set(limit, settings, entry.timeMs);
  const changesAllKeys = !needSameIndexes(formerSettings, limit.setup.settings);
  const affected = [...new Set([...formerMembers, ...limit.members])];
  for (const queue of affected) {
    const stays = formerMembers.includes(queue) && limit.members.includes(queue);
    if (changesAllKeys || !stays) reindex(state, entry, queue);
  }
  membersChanged(entry, affected);
}

function pauseLimit(state: JobsState, entry: EntryContext, limit: LimitEntry, command: PauseLimit): void {
  const { paused, reason, forMs } = command;
  const { setup } = limit;
  if (!paused) return resumeLimit(state, entry, limit);
  if (forMs === 0) return endTimedLimitPause(state, entry, limit);
  if (forMs === undefined) {
    state.setups.pause(setup, true, reason);
  } else if (entry.timeMs + forMs > (setup.timedPause?.untilMs ?? 0)) {
    state.setups.setTimedPause(setup, { untilMs: entry.timeMs + forMs, reason }, entry.timeMs);
  }
  membersChanged(entry, limit.members);
}

function resumeLimit(state: JobsState, entry: EntryContext, limit: LimitEntry): void {
  endTimedLimitPause(state, entry, limit);
  if (!limit.setup.paused) return;
  state.setups.pause(limit.setup, false, '');
  membersChanged(entry, limit.members);
}

function deleteLimit(state: JobsState, entry: EntryContext, limit: LimitEntry): void {
  const { members } = limit;
  state.limits.delete(limit);
  state.keySetups.clear(limit.setup);
  for (const queue of members) reindex(state, entry, queue);
  membersChanged(entry, members);
}

/** The events make the cluster recall the prefetched jobs that the change affects. */
function membersChanged(entry: EntryContext, members: readonly QueueEntry[]): void {
  for (const queue of members) queueChanged(entry, queue);
}

/** Copies only the known fields, because a decoded object may have extra properties. */
function copyOfSettings({ queues, maxRunning, maxRunningPerKey, rate, ratePerKey }: LimitSettings): LimitSettings {
  return {
    queues: [...queues],
    maxRunning,
    maxRunningPerKey,
    ...(rate && { rate: copyOfRate(rate) }),
    ...(ratePerKey && { ratePerKey: copyOfRate(ratePerKey) }),
  };
}
