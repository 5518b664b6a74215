// Limits per key and fair turns need a queue's jobs to be indexed by key. When those settings change, the queue drops
// its indexes and fills new ones, oldest job first. The range of jobs that is left is part of the replicated state, so
// a replica that loads a checkpoint meanwhile indexes the same jobs as the others. Until the range is empty, the queue
// starts nothing: it knows neither its first job, nor how many jobs of each key are running.
import type { JobsState } from '../../model/jobs-state.js';
import { saveProgress, sliceSize } from '../../services/sweeps/progress.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { NO_QUEUE_SETTINGS, queueSettings } from '../../model/records/queues/queue.js';
import { budgetFor } from '../../model/entry-budget.js';
import type { EntryContext } from '../../model/entry-context.js';

/** Starts re-indexing a queue if its settings, which have just replaced `before`, need other indexes. */
export function reindexIfNeeded(state: JobsState, entry: EntryContext, queue: QueueEntry, before: QueueSettings): void {
  if (!needSameIndexes(before, queue.setup?.settings ?? NO_QUEUE_SETTINGS)) reindex(state, entry, queue);
}

export function reindex(state: JobsState, entry: EntryContext, queue: QueueEntry): void {
  queue.clearIndexes();
  reindexSlice(state, entry, queue);
}

export function reindexSlice(state: JobsState, entry: EntryContext, queue: QueueEntry): void {
  queue.indexSlice(sliceSize(state), { budget: budgetFor(state, entry, 'sweeps') });
  saveProgress(state, { action: 'reindex', name: queue.queue }, queue.unindexed);
  state.queues.dropIfEmpty(queue);
}

export function needSameIndexes(before: QueueSettings, after: QueueSettings): boolean {
  return (
    before.maxRunningPerKey === after.maxRunningPerKey &&
    queueSettings.fields.ratePerKey.equal(before.ratePerKey, after.ratePerKey) &&
    before.fair === after.fair &&
    (!after.fair || before.maxPriority === after.maxPriority)
  );
}
