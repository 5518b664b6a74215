// A Celery worker takes its queues in turn, as it does on Redis. The turns differ between replicas, so only the planner
// and `explain` follow them. The state machine just knows which jobs are not in the order of their age. See ADR 0034.
import type { JobsState } from '../../model/jobs-state.js';
import { QUEUE_TURNS_LEVEL } from '../../model/records/feature-levels.js';
import type { WorkerNeeds } from './worker-fit.js';

const NO_HANDLERS: ReadonlySet<string> = new Set();

/**
 * Returns the handlers whose jobs are taken from their queues in turn. There are none while a queue has a weight,
 * because shares then order all queues.
 */
export function handlersInTurn({ featureLevel, queues, workers }: JobsState): ReadonlySet<string> {
  return featureLevel < QUEUE_TURNS_LEVEL || queues.isWeighted ? NO_HANDLERS : workers.celeryHandlers;
}

/** Whether these jobs wait for their queue's turn. `handlers` is the result of {@link handlersInTurn}. */
export function waitsForTurn(handlers: ReadonlySet<string>, { task }: Pick<WorkerNeeds, 'task'>): boolean {
  return task.kind === 'handler' && handlers.has(task.handler);
}

/**
 * Returns the line in which these jobs wait. Within a line, jobs of one priority are assigned oldest first. Each queue
 * has a line for the jobs that wait for its turn, and all other jobs share the line `undefined`.
 */
export function lineOf(handlers: ReadonlySet<string>, jobs: Pick<WorkerNeeds, 'task' | 'queue'>): string | undefined {
  return waitsForTurn(handlers, jobs) ? jobs.queue : undefined;
}
