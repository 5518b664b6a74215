import type { SpecDefaults } from '@synod/contracts';
import type { JobSpec, JobsView } from '@synod/jobs';
import { LOST_AFTER_DEFAULT_MS } from '@synod/wire';

/** Returns a function that looks up a queue's default job settings in this replica's state. */
export function queueDefaults(view: Pick<JobsView, 'queue' | 'values'>): SpecDefaults {
  // Cache the defaults of the queue that was looked up last, because the thousands of jobs in one request usually share
  // a queue.
  let last: { readonly queue: string; readonly defaults: Pick<JobSpec, 'lostAfterMs'> } | undefined;
  const defaults = (queue: string): Pick<JobSpec, 'lostAfterMs'> => {
    if (last?.queue === queue) return last.defaults;
    const lostAfterMs = view.queue(queue)?.settings.lostAfterMs ?? 0;
    last = { queue, defaults: { lostAfterMs: lostAfterMs === 0 ? LOST_AFTER_DEFAULT_MS : lostAfterMs } };
    return last.defaults;
  };
  defaults.hasValueStore = () => view.values.store() !== undefined;
  return defaults;
}
