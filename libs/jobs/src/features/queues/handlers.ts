import type { PauseQueue, ResetQueue, SetQueue } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { copyOfSettings } from './copy-settings.js';
import { refusalOfUntracking } from './key-handlers.js';
import { reindexIfNeeded } from './reindex.js';

export function setQueue(state: JobsState, entry: EntryContext, command: SetQueue): StoredReply {
  const { queue, ifRevision } = command;
  const refusal = refusalOf(state, queue, ifRevision);
  if (refusal !== undefined) return refusal;
  const ofKeys = refusalOfUntracking(state, queue, command.settings);
  if (ofKeys !== undefined) return { type: 'refused', refusal: ofKeys };
  const known = state.queues.ensure(queue);
  const before = known.setup?.settings ?? NO_QUEUE_SETTINGS;
  state.queues.set(known, copyOfSettings(command.settings), entry.timeMs);
  reindexIfNeeded(state, entry, known, before);
  return queueChanged(entry, known);
}

/**
 * Pauses or resumes a queue. Pausing a paused queue updates the reason; resuming a queue that isn't paused does
 * nothing. Of two timed pauses, the one that ends later counts.
 */
export function pauseQueue(state: JobsState, entry: EntryContext, command: PauseQueue): StoredReply {
  const { queue, paused, reason, forMs } = command;
  if (!paused || forMs === 0) endTimedPause(state, entry, queue);
  const setup = state.queues.find(queue)?.setup;
  if (forMs === 0 || (!paused && setup?.paused !== true))
    return { type: 'queueChanged', revision: setup?.revision ?? 0 };
  const refusal = refusalOf(state, queue, undefined);
  if (refusal !== undefined) return refusal;
  const known = state.queues.ensure(queue);
  if (forMs === undefined) {
    state.queues.pause(known, paused, reason);
  } else if (entry.timeMs + forMs > (setup?.timedPause?.untilMs ?? 0)) {
    state.queues.setTimedPause(known, { untilMs: entry.timeMs + forMs, reason }, entry.timeMs);
  }
  return queueChanged(entry, known);
}

/** Ends the queue's timed pause, if it has one. A manual pause stays. */
export function endTimedPause(state: JobsState, entry: EntryContext, queue: string): void {
  const known = state.queues.find(queue);
  if (known?.setup?.timedPause === undefined) return;
  state.queues.setTimedPause(known, undefined, entry.timeMs);
  queueChanged(entry, known);
}

export function resetQueue(state: JobsState, entry: EntryContext, { queue, ifRevision }: ResetQueue): StoredReply {
  const known = state.queues.find(queue);
  const revision = known?.setup?.revision ?? 0;
  if (ifRevision !== undefined && ifRevision !== revision) {
    return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
  }
  if (known?.setup === undefined) return { type: 'queueChanged', revision: 0 };
  const ofKeys = refusalOfUntracking(state, queue, NO_QUEUE_SETTINGS);
  if (ofKeys !== undefined) return { type: 'refused', refusal: ofKeys };
  const before = known.setup.settings;
  state.queues.reset(known, entry.timeMs);
  reindexIfNeeded(state, entry, known, before);
  return queueChanged(entry, known);
}

function refusalOf(state: JobsState, queue: string, ifRevision: number | undefined): StoredReply | undefined {
  const setup = state.queues.find(queue)?.setup;
  const revision = setup?.revision ?? 0;
  if (ifRevision !== undefined && ifRevision !== revision) {
    return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
  }
  const { maxQueues } = state.options;
  const isFull = setup === undefined && state.queues.setupCount >= maxQueues;
  return isFull ? { type: 'refused', refusal: { code: 'tooManyQueues', limit: maxQueues } } : undefined;
}

/** Emits the event for a change of the queue, or of one of its named limits, and returns the reply. */
export function queueChanged(entry: EntryContext, { queue, setup }: QueueEntry): StoredReply {
  const revision = setup?.revision ?? 0;
  entry.events.push({ type: 'queueChanged', queue, revision, paused: setup?.paused ?? false });
  return { type: 'queueChanged', revision };
}
