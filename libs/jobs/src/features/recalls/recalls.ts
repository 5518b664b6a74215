// A command that affects a prefetched job recalls all prefetched jobs of that worker, so that they keep their order. The
// coordinator then delays the command's answer until the worker has given them back or reported their starts (ADR 0026).
import type { Command, SubmitJobs } from '../../model/commands/commands.js';
import type { JobEvent } from '../../model/commands/events.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { replacesPending } from '../../model/tables/jobs/unique-keys.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { answersRecalls, hasPlainQueue, isRecallable } from '../placement/prefetch.js';
import { hasRival, isBeingRecalled } from '../placement/prefetch-order.js';

/**
 * Refuses a command whose effect depends on whether a prefetched job has started, and recalls that job. The coordinator
 * repeats the command when the worker has answered.
 */
export function recallBeforeChange(state: JobsState, entry: EntryContext, command: Command): StoredReply | undefined {
  if (state.workers.prefetched.isEmpty) return undefined;
  const jobs = jobsChangedBy(state, command).filter((job) => isRecallable(state, job));
  const [firstId] = jobs.map(({ jobId }) => jobId).sort();
  if (firstId === undefined) return undefined;
  // If the siblings of these jobs were prefetched meanwhile, the repeated change of their parent would be refused again.
  const jobIds = [...new Set(jobs.flatMap(({ jobId, part }) => (part ? [jobId, part.parent] : [jobId])))].sort();
  for (const workerId of new Set(jobs.map((job) => (job.activeAttempt as AttemptEntry).workerId))) {
    recall(state, entry, state.workers.get(workerId) as WorkerEntry, jobIds);
  }
  return { type: 'refused', refusal: { code: 'jobStateUnfit', jobId: firstId, state: 'assigned' } };
}

function jobsChangedBy(state: JobsState, command: Command): JobEntry[] {
  if (command.type === 'submitJobs') return duplicatedJobs(state, command);
  if (command.type !== 'cancelJob' && command.type !== 'changeJob') return [];
  // A cancellation without a condition applies whether or not its job has started.
  const isConditional = command.type === 'cancelJob' && command.ifRevision !== undefined;
  // Only a handler that has started knows its fencing token.
  const isChange =
    command.type === 'changeJob' && !command.releaseKey && command.correction?.fencingToken === undefined;
  const job = isConditional || isChange ? state.jobs.peek(command.jobId) : undefined;
  // An outdated revision fails the command either way.
  if (job === undefined || (command.ifRevision ?? job.revision) !== job.revision) return [];
  if (job.parts === undefined) return [job];
  // A change with `part` concerns only a step that has no job yet.
  if (!isChange || command.part !== undefined) return [];
  const prefetched = [...state.workers.prefetched.workers()].flatMap((worker) => state.workers.prefetched.of(worker));
  return prefetched.filter((child) => isBelow(state, child, job));
}

function isBelow(state: JobsState, { part }: JobEntry, ancestor: JobEntry): boolean {
  return part !== undefined && (part.parent === ancestor.jobId || isBelow(state, state.parents.of(part), ancestor));
}

function duplicatedJobs(state: JobsState, { specs, skipsRecall }: SubmitJobs): JobEntry[] {
  if (skipsRecall) return [];
  return specs.flatMap((spec) => (dependsOnStart(state, spec) ? (state.jobs.unique.started(spec) ?? []) : []));
}

/** Whether a submission treats the started job of its unique key differently than a pending one. */
function dependsOnStart(state: JobsState, spec: JobSpec): boolean {
  if (spec.uniqueKey === undefined) return false;
  if (replacesPending(spec)) return true;
  return spec.onDuplicate !== 'drop' && spec.uniqueForMs === undefined && reservedFor(state, spec) === undefined;
}

/** Recalls the jobs that may no longer be prefetched after a command. Its events begin at `firstEvent`. */
export function recallAfterCommand(state: JobsState, entry: EntryContext, command: Command, firstEvent: number): void {
  const { prefetched } = state.workers;
  if (prefetched.isEmpty) return;
  const { ready } = state.jobs;
  const mayHaveStopped = entry.events.some((event, index) => index >= firstEvent && mayStopJobs(state, event));
  // Repeating one of these commands causes no event, but its answer must wait for the recall that the first has caused.
  const mayRepeatStop = command.type === 'cancelJob' || command.type === 'setWorkerScheduling';
  if (!mayHaveStopped && !mayRepeatStop && ready.grown.size === 0) return;
  for (const worker of prefetched.workers()) {
    if (!answersRecalls(state.featureLevel, worker.description)) continue;
    const jobs = prefetched.of(worker);
    const mayBeStopped = mayHaveStopped || (mayRepeatStop && isBeingRecalled(state, worker));
    const isStopped = mayBeStopped && jobs.some((job) => mustNotStart(state, job, worker));
    // The worker's jobs have one priority and are in order, so whatever upsets one of them upsets the last.
    const classes = mayHaveStopped ? ready.classes() : ready.grown;
    if (isStopped || hasRival(state, jobs.at(-1) as JobEntry, worker, classes)) recall(state, entry, worker);
  }
}

function mayStopJobs({ parents }: JobsState, event: JobEvent): boolean {
  if (event.type === 'cancelRequested') return event.workerId !== undefined || parents.running.has(event.jobId);
  return event.type === 'queueChanged' || event.type === 'workerSchedulingChanged';
}

function mustNotStart(state: JobsState, job: JobEntry, worker: WorkerEntry): boolean {
  if (worker.scheduled.scheduling !== 'active' || job.cancelRequested || state.parents.willCancel(job)) return true;
  return !hasPlainQueue(state, job) || state.queues.block(job.terms.queue, state.timeMs) === 'queuePaused';
}

function recall(state: JobsState, entry: EntryContext, worker: WorkerEntry, jobIds?: readonly JobId[]): void {
  const isRepeated = isBeingRecalled(state, worker);
  if (!isRepeated) state.workers.setRecalledThrough(worker, state.lastTokenCounter);
  entry.recalls ??= [];
  entry.recalls.push({ commandIndex: entry.commandIndex ?? 0, workerId: worker.workerId, isRepeated, jobIds });
}
