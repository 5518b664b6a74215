import type { JobsView } from '@synod/jobs';
import { DEFAULT_HISTORY_LIMITS } from '../../kernel/history/history-limits.js';

/** How long the task store keeps records after their jobs have finished. */
export interface RecordLifetimes {
  /** For jobs whose queue has no retention. */
  readonly generalMs: number;
  /** For any job. The store drops older records by itself, and all others only when they fall due. */
  readonly longestMs: number;
}

/**
 * Returns a function that gives the current lifetimes. As in the history, a queue's retention outlasts the default age
 * limit, but not a `--history-for` that the operator has set.
 */
export function recordLifetimes(
  view: Pick<JobsView, 'retentions'>,
  historyFor: number | undefined,
): () => RecordLifetimes {
  if (historyFor !== undefined) return () => ({ generalMs: historyFor, longestMs: historyFor });
  const generalMs = DEFAULT_HISTORY_LIMITS.keptForMs;
  let retentions: JobsView['retentions'] | undefined;
  let longestMs = generalMs;
  return () => {
    if (retentions !== view.retentions) {
      ({ retentions } = view);
      longestMs = generalMs;
      for (const { keepSucceededMs = 0, keepFailedMs = 0 } of retentions.values())
        longestMs = Math.max(longestMs, keepSucceededMs, keepFailedMs);
    }
    return { generalMs, longestMs };
  };
}
