import type { SetWorkerScheduling } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { ACTIVE_SCHEDULING } from '../../model/tables/workers/worker-entry.js';
import type { SchedulingEntry } from '../../model/tables/workers/worker-entry.js';

/**
 * Sets whether a worker receives new jobs. An operator's request always applies. A worker's request about itself
 * applies only under two conditions: it comes from the worker's latest process, and no operator has stopped the worker
 * from receiving jobs.
 */
export function setWorkerScheduling(state: JobsState, entry: EntryContext, command: SetWorkerScheduling): StoredReply {
  const { workerId, incarnation } = command;
  const worker = state.workers.get(workerId);
  if (worker === undefined) return { type: 'refused', refusal: { code: 'workerUnknown', workerId } };
  if (incarnation !== undefined) {
    const newest = worker.incarnation;
    if (newest !== incarnation) return { type: 'refused', refusal: { code: 'incarnationOutdated', newest } };
    if (worker.isClosedByOperator) return { type: 'workerSchedulingSet' };
  }
  const scheduled = schedulingOf(command);
  if (isSame(scheduled, worker.scheduled)) return { type: 'workerSchedulingSet' };
  state.workers.schedule(worker, scheduled);
  const { scheduling, evictAtMs, reason } = scheduled;
  entry.events.push({ type: 'workerSchedulingChanged', workerId, scheduling, evictAtMs, reason });
  return { type: 'workerSchedulingSet' };
}

function schedulingOf({ scheduling, evictAtMs, incarnation, reason }: SetWorkerScheduling): SchedulingEntry {
  if (scheduling === 'active') return ACTIVE_SCHEDULING;
  return { scheduling, evictAtMs: scheduling === 'draining' ? evictAtMs : undefined, incarnation, reason };
}

function isSame(left: SchedulingEntry, right: SchedulingEntry): boolean {
  return (
    left.scheduling === right.scheduling &&
    left.evictAtMs === right.evictAtMs &&
    left.incarnation === right.incarnation &&
    left.reason === right.reason
  );
}
