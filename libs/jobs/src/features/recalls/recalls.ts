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
import type { ReadyClassEntry } from '../../model/tables/queues/ready-index.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { answersRecalls, hasPlainQueue, isRecallable } from '../../services/placement/prefetch.js';
import { hasRival, isBeingRecalled, lastOfEachLine } from '../../services/placement/prefetch-order.js';
import { namedAncestorsOf } from '../../model/records/workflows/workflow.js';
import { isPauseBlock } from '../../model/records/queues/queue.js';
import { isStopping } from '../../model/records/jobs/phase.js';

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
  const jobIds = [
    ...new Set(jobs.flatMap(({ jobId, part }) => (part ? [jobId, ...namedAncestorsOf(part)] : [jobId]))),
  ].sort();
  for (const workerId of new Set(jobs.map((job) => (job.activeAttempt as AttemptEntry).workerId))) {
    recall(state, entry, state.workers.get(workerId) as WorkerEntry, jobIds);
  }
  return { type: 'refused', refusal: { code: 'jobStateUnfit', jobId: firstId, state: 'assigned' } };
}

function jobsChangedBy(state: JobsState, command: Command): JobEntry[] {
  if (command.type === 'submitJobs') return duplicatedJobs(state, command);
  if (command.type !== 'cancelJob' && command.type !== 'changeJob') return [];
  if (command.type === 'changeJob' && command.clearOutput !== undefined) return [];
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
  const jobIds = new Set([job.jobId]);
  return prefetched.filter((child) => isWithin(state, child, jobIds));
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

/**
 * Recalls the jobs that may no longer be prefetched because of a command, whose events begin at `firstEvent`. The
 * command's answer waits for each recall, so a recall that only an earlier command has caused is not repeated.
 */
export function recallAfterCommand(state: JobsState, entry: EntryContext, command: Command, firstEvent: number): void {
  const { prefetched } = state.workers;
  if (prefetched.isEmpty) return;
  if (command.type === 'fenceWrite') return repeatOpenRecalls(state, entry);
  const { ready } = state.jobs;
  const subjects = subjectsOf(state, command, entry.events.slice(firstEvent));
  if (subjects === undefined && ready.grown.size === 0) return;
  for (const worker of prefetched.workers()) {
    if (!answersRecalls(state.featureLevel, worker.description)) continue;
    const jobs = prefetched.of(worker);
    const lastJobs = lastOfEachLine(state, jobs);
    const isAffected =
      subjects !== undefined &&
      (jobs.some((job) => isStopped(state, job, worker, subjects)) ||
        lastJobs.some((last) => hasRival(state, last, worker, reorderedClasses(state, last, subjects))));
    if (isAffected || lastJobs.some((last) => hasRival(state, last, worker, ready.grown))) recall(state, entry, worker);
  }
}

/** The repeat of a write must wait as the first try would have, and it is not known which jobs that try has recalled. */
function repeatOpenRecalls(state: JobsState, entry: EntryContext): void {
  for (const worker of state.workers.prefetched.workers()) {
    if (isBeingRecalled(state, worker)) recall(state, entry, worker);
  }
}

/** The queues and workers that a command has changed, and the jobs that it has cancelled. */
interface Subjects {
  readonly queues: ReadonlySet<string>;
  readonly workerIds: ReadonlySet<string>;
  readonly jobIds: ReadonlySet<JobId>;
}

function subjectsOf(state: JobsState, command: Command, events: readonly JobEvent[]): Subjects | undefined {
  // A change of one key has no event. In a named limit, it may be the first limit that applies to the key's jobs.
  const changesKey = command.type === 'setLimitKey' || command.type === 'pauseLimitKey';
  const queues = changesKey ? [...(state.limits.find(command.name)?.queues ?? [])] : [];
  // A repeated cordon or cancellation has no event, but its answer promises as much as the first one.
  const workerIds = command.type === 'setWorkerScheduling' ? [command.workerId] : [];
  const jobIds = command.type === 'cancelJob' ? [command.jobId] : [];
  for (const event of events) {
    if (event.type === 'queueChanged') queues.push(event.queue);
    if (event.type === 'workerSchedulingChanged') workerIds.push(event.workerId);
    if (event.type === 'cancelRequested') jobIds.push(event.jobId);
  }
  if (queues.length + workerIds.length + jobIds.length === 0) return undefined;
  return { queues: new Set(queues), workerIds: new Set(workerIds), jobIds: new Set(jobIds) };
}

function isStopped(state: JobsState, job: JobEntry, worker: WorkerEntry, subjects: Subjects): boolean {
  if (subjects.workerIds.has(worker.workerId) && worker.scheduled.scheduling !== 'active') return true;
  if (isWithin(state, job, subjects.jobIds) && (isStopping(job) || state.parents.willCancel(job))) return true;
  const { queue } = job.terms;
  if (!subjects.queues.has(queue)) return false;
  return !hasPlainQueue(state, job) || isPauseBlock(state.queues.block(queue, state.timeMs));
}

/** Whether the job, or a workflow or array above it, is among `jobIds`. */
function isWithin(state: JobsState, { jobId, part }: JobEntry, jobIds: ReadonlySet<JobId>): boolean {
  return jobIds.has(jobId) || (part !== undefined && isWithin(state, state.parents.of(part), jobIds));
}

/** Returns the classes of ready jobs that may come before `job` now that some queues have changed. */
function reorderedClasses(state: JobsState, job: JobEntry, { queues }: Subjects): Iterable<ReadyClassEntry> {
  if (queues.size === 0) return [];
  const classes = state.jobs.ready.classes();
  if (state.queues.isWeighted || queues.has(job.terms.queue)) return classes;
  return [...classes].filter(({ queue }) => queues.has(queue));
}

function recall(state: JobsState, entry: EntryContext, worker: WorkerEntry, jobIds?: readonly JobId[]): void {
  const isRepeated = isBeingRecalled(state, worker);
  if (!isRepeated) state.workers.setRecalledThrough(worker, state.lastTokenCounter);
  entry.recalls ??= [];
  entry.recalls.push({ commandIndex: entry.commandIndex ?? 0, workerId: worker.workerId, isRepeated, jobIds });
}
