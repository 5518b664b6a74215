// A caller without a clean-up ends at once, while the handlers of its called jobs still have their grace periods. Their
// workers list them only after that, which is too late for the caller's successors. So the cluster lists them meanwhile.
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { SUCCESSORS_WAIT_LEVEL } from '../model/records/feature-levels.js';
import type { JobId } from '../model/records/jobs/job.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';
import { MAX_STOPPED_HANDLER_WAIT_MS } from './clean-up-clock.js';
import { describeHandler, isForced } from './describe-handler.js';

/** The most called jobs that the end of one caller looks at, oldest first. A change needs a new feature level. */
export const MAX_VISITED_CALLED_JOBS = 1_000;

/** Call this before a job with a journal finishes. Lists the active attempts of its called jobs, at any depth. */
export function listOrphanedHandlers(state: JobsState, entry: EntryContext, caller: JobEntry): void {
  const mayHaveSuccessor = (caller.terms.uniqueKey ?? caller.firing ?? caller.part ?? caller.calledBy) !== undefined;
  if (state.featureLevel < SUCCESSORS_WAIT_LEVEL || !mayHaveSuccessor || isForced(caller)) return;
  const added = new Map<WorkerEntry, ListedHandler[]>();
  for (const { jobId, terms, activeAttempt } of unfinishedCalledJobs(state, caller)) {
    const worker = activeAttempt && state.workers.get(activeAttempt.workerId);
    if (activeAttempt === undefined || worker?.state !== 'online') continue;
    const { attempt, workerId } = activeAttempt;
    const listed = state.workers.stoppedHandlers.get(jobId) ?? [];
    if ([...listed].some((it) => it.jobId === jobId && it.attempt === attempt)) continue;
    const handler = describeHandler(state, entry, workerId, { jobId, attempt, steps: [] }) as ListedHandler;
    const awaitedUntilMs = entry.timeMs + terms.killGraceMs + MAX_STOPPED_HANDLER_WAIT_MS;
    const ofWorker = added.get(worker) ?? [];
    ofWorker.push({ ...handler, awaitedUntilMs, isOrphaned: true });
    added.set(worker, ofWorker);
  }
  for (const [worker, handlers] of added) {
    state.workers.setStoppedHandlers(worker, [...worker.stoppedHandlers, ...handlers]);
  }
}

/** Call this when the job's attempt on the worker ends. Returns the handler that has left the list, if there is one. */
export function unlistOrphanedHandler(state: JobsState, worker: WorkerEntry, job: JobEntry): ListedHandler | undefined {
  const handler = worker.stoppedHandlers.find(({ jobId, isOrphaned }) => isOrphaned && jobId === job.jobId);
  if (handler === undefined) return undefined;
  const others = worker.stoppedHandlers.filter((other) => other !== handler);
  state.workers.setStoppedHandlers(worker, others);
  return handler;
}

function* unfinishedCalledJobs({ jobs }: JobsState, caller: JobEntry): Generator<JobEntry> {
  const jobIds = awaitedJobIds(caller);
  // The loop also visits the ids that it appends.
  for (const [visited, jobId] of jobIds.entries()) {
    if (visited === MAX_VISITED_CALLED_JOBS) return;
    const job = jobs.peek(jobId);
    if (job === undefined || job.finishedAtMs !== undefined) continue;
    yield job;
    if (jobIds.length < MAX_VISITED_CALLED_JOBS) jobIds.push(...awaitedJobIds(job));
  }
}

function awaitedJobIds({ journal }: JobEntry): JobId[] {
  const children = journal?.entries.flatMap((it) => it.children ?? []) ?? [];
  return children.flatMap(({ jobId, state }) => (state === undefined && jobId !== undefined ? [jobId] : []));
}
