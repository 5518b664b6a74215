import type { PauseQueue, ResetQueue, SetQueue } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { Placement } from '../../model/records/workers/placement.js';
import type { QueueSettings, RateLimit } from '../../model/records/queues/queue.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { reindexIfNeeded } from './reindex.js';

export function setQueue(state: JobsState, entry: EntryContext, command: SetQueue): StoredReply {
  const { queue, ifRevision } = command;
  const refusal = refusalOf(state, queue, ifRevision);
  if (refusal !== undefined) return refusal;
  const known = state.queues.ensure(queue);
  const before = known.setup?.settings ?? NO_QUEUE_SETTINGS;
  state.queues.set(known, copyOf(command.settings), entry.timeMs);
  reindexIfNeeded(state, entry, known, before);
  return changed(entry, known);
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
  return changed(entry, known);
}

/** Ends the queue's timed pause, if it has one. A manual pause stays. */
export function endTimedPause(state: JobsState, entry: EntryContext, queue: string): void {
  const known = state.queues.find(queue);
  if (known?.setup?.timedPause === undefined) return;
  state.queues.setTimedPause(known, undefined, entry.timeMs);
  changed(entry, known);
}

export function resetQueue(state: JobsState, entry: EntryContext, { queue, ifRevision }: ResetQueue): StoredReply {
  const known = state.queues.find(queue);
  const revision = known?.setup?.revision ?? 0;
  if (ifRevision !== undefined && ifRevision !== revision) {
    return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
  }
  if (known?.setup === undefined) return { type: 'queueChanged', revision: 0 };
  const before = known.setup.settings;
  state.queues.reset(known, entry.timeMs);
  reindexIfNeeded(state, entry, known, before);
  return changed(entry, known);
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

function changed(entry: EntryContext, { queue, setup }: QueueEntry): StoredReply {
  const revision = setup?.revision ?? 0;
  entry.events.push({ type: 'queueChanged', queue, revision, paused: setup?.paused ?? false });
  return { type: 'queueChanged', revision };
}

/** Copies only the known fields, because a decoded object may have extra properties. */
function copyOf(settings: QueueSettings): QueueSettings {
  const { maxRunning, maxRunningPerKey, rate, placement, lostAfterMs } = settings;
  const { weight, fair, ratePerKey, maxUnfinished, maxPriority, keepSucceededMs, keepFailedMs } = settings;
  const { keepSucceededJobs, keepFailedJobs, defaultRate } = settings;
  return {
    maxRunning,
    maxRunningPerKey,
    rate: rate && copyOfRate(rate),
    placement: placement && copyOfPlacement(placement),
    lostAfterMs,
    ...(weight !== undefined && { weight }),
    ...(fair && { fair }),
    ...(ratePerKey && { ratePerKey: copyOfRate(ratePerKey) }),
    ...(maxUnfinished !== undefined && { maxUnfinished }),
    ...(maxPriority !== undefined && { maxPriority }),
    ...(keepSucceededMs !== undefined && { keepSucceededMs }),
    ...(keepFailedMs !== undefined && { keepFailedMs }),
    ...(keepSucceededJobs !== undefined && { keepSucceededJobs }),
    ...(keepFailedJobs !== undefined && { keepFailedJobs }),
    ...(defaultRate && { defaultRate: copyOfRate(defaultRate) }),
  };
}

function copyOfRate({ tokens, perMs, burst, fixedWindow }: RateLimit): RateLimit {
  return { tokens, perMs, burst, ...(fixedWindow && { fixedWindow }) };
}

/**
 * Copies a queue's placement settings, and omits `options` if no option is set. An empty `options` object and a missing
 * one give the same state hash but different checkpoint bytes, so only one of the two forms may be stored.
 */
function copyOfPlacement({ policy, options = {} }: Placement): Placement {
  const { choices, loadFactorPercent, spreadLabel } = options;
  const copy = {
    ...(choices === undefined ? {} : { choices }),
    ...(loadFactorPercent === undefined ? {} : { loadFactorPercent }),
    ...(spreadLabel === undefined ? {} : { spreadLabel }),
  };
  return Object.keys(copy).length === 0 ? { policy } : { policy, options: copy };
}
