import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  cancelJobsFromWire,
  changeJobsFromWire,
  CommandRefusedError,
  deleteJobsFromWire,
  RequestRefusedError,
  retryJobsFromWire,
} from '@synod/contracts';
import type { Selection } from '@synod/contracts';
import {
  estimateBytes,
  FINAL_JOB_STATES,
  hasFailedAsExpected,
  lacksSecrets,
  matchesFilter,
  parseJobId,
  refusalToEndWait,
} from '@synod/jobs';
import type { JobRecord, JobState } from '@synod/jobs';
import { apiError, RpcError, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { BULK_MAX_JOBS } from '@synod/wire';
import type { StatusDescription, WireBulkResultInput } from '@synod/wire';
import { checkQueue, maySeeSpec } from '../../api/access/caller.js';
import { SUBMIT_MANY } from '../../api/access/permissions.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { RouteTools } from '../../api/rpc.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';
import type { History } from '../../kernel/history/history.js';
import { MAX_HELD_BYTES } from '../../kernel/history/read-sizes.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { cancelOfChild, changeOfChild, leadingJobId } from '../workflows/index.js';
import { earlierEffectOf } from '../writes/index.js';
import { BulkRetry } from './bulk-retry.js';
import { prepareDeletion, refusalOfDeletion } from './delete-job.js';
import type { DeleteModules } from './delete-job.js';
import { deleteJobsWithoutRecord } from './delete-without-record.js';
import { withEmptySelectors } from './empty-selectors.js';
import { cancelJob, changeJob, changingFor } from './ended-jobs.js';
import type { EndedJobModules } from './ended-jobs.js';
import { journalRetryModules } from './journal-retry.js';
import { matchingJobs } from './matching-jobs.js';
import { OwnAncestors } from './own-ancestors.js';
import { matchingChildren } from './runs-of-children.js';
import { jobsOnlyInStore } from './stored-jobs.js';
import type { StoredJobsModules } from './stored-jobs.js';

export interface BulkModules extends DeleteModules, Pick<StoredJobsModules, 'listStored'> {
  readonly ownHistory: Pick<History, 'find' | 'scan' | 'missing' | 'losses' | 'horizon' | 'timeSlices'>;
  readonly workingMemory: Pick<WorkingMemory, 'waitForCheckpoint'>;
  readonly describe: (error: unknown) => StatusDescription | undefined;
}

/** A bulk action: what to do to each selected job. */
interface Action {
  /** The job states in which the action is allowed. */
  readonly states: readonly JobState[];
  /** The job states to act on when the request's filter specifies no state. Defaults to `states`. */
  readonly defaultStates?: readonly JobState[];
  /** Whether the jobs that a filter finds are acted on oldest first. The result still lists them newest first. */
  readonly startsWithOldest?: boolean;
  /** Whether a job that has changed since it was read is read and judged again, rather than skipped. */
  readonly repeatsAfterConflict?: boolean;
  /** Whether a filter also finds the jobs that only the task store has. */
  readonly searchesStore?: boolean;
  /**
   * Checks a job whose state is in `states` for any other reason to skip it. Returns that reason, or undefined to
   * proceed.
   */
  readonly denial: (job: JobRecord) => string | undefined;
  /**
   * Returns why the cluster would refuse the action for a job. Unlike a `denial`, this reason is also reported for a
   * job that a filter found.
   */
  readonly refusal?: (job: JobRecord) => Promise<string | undefined> | string | undefined;
  /**
   * Applies the action to one job. Returns undefined on success, or a text that explains why the action had no effect.
   */
  readonly apply: (modules: EndedJobModules, job: JobRecord) => Promise<string | undefined>;
}

/**
 * How many jobs a bulk action changes concurrently. Their commands can then share entries of the replicated log, which
 * is faster.
 */
const BATCH_SIZE = 200;
/** How often the action is tried on a job that keeps changing, or whose worker doesn't answer a recall. */
const MAX_TRIES = 10;
/** A recall is waited for again only if the call has this much time left. */
const SHORTEST_RECALL_WAIT_MS = 1_000;
/** The fraction of a call's time that is kept for sending SEARCH_TIMED_OUT, so that it arrives before the deadline. */
const RESERVED_SHARE = 0.05;
/**
 * The error statuses that concern only one job, so the bulk action skips that job and continues. Any other error would
 * probably affect the remaining jobs too, so it fails the whole call.
 */
const REFUSALS: ReadonlySet<string> = new Set(['NOT_FOUND', 'ABORTED', 'FAILED_PRECONDITION']);
const CHANGED = 'it has changed meanwhile';

/** The HTTP route of a bulk action. `exampleFields` are the action's own fields in the OpenAPI example. */
function bulkRoute(path: string, summary: string, exampleFields: object = {}) {
  return (tools: RouteTools) =>
    withEmptySelectors(
      tools.unaryRoute({
        method: 'POST',
        path,
        tag: 'jobs',
        summary,
        bodyRequired: true,
        responseField: 'result',
        problems: [409],
        example: { filter: { queue: 'mail' }, dryRun: true, ...exampleFields },
      }),
    );
}

export function bulkRpcs(modules: BulkModules) {
  return defineRpcs({
    cancelJobs: {
      permission: SUBMIT_MANY,
      http: bulkRoute('/v1/jobs:cancel', 'Cancel many jobs'),
      handler: unary((request, call) => {
        const { reason, force, ...selection } = cancelJobsFromWire(request);
        return act(modules, selection, call, {
          states: ['waiting', 'ready', 'assigned', 'running'],
          repeatsAfterConflict: true,
          denial: ({ cancelRequested }) => (cancelRequested && !force ? 'it is being cancelled already' : undefined),
          async apply(jobModules, { jobId, revision }) {
            // The job may have started running since the filter selected it. A filter that excludes running jobs must
            // not cancel such a job. So with such a filter, cancel only if the job's revision is unchanged.
            const { states } = selection.filter;
            const sparesRunning = states.length > 0 && !states.includes('running');
            const condition = sparesRunning || selection.ifRevisions.size > 0 ? { ifRevision: revision } : {};
            const command = await cancelOfChild(
              afterRead(jobModules),
              {
                type: 'cancelJob',
                jobId,
                reason,
                ...(force && { force }),
                ...condition,
              },
              modules.view,
            );
            const { alreadyFinal: hadEnded } = await cancelJob(jobModules, command);
            return hadEnded ? 'it has ended meanwhile' : undefined;
          },
        });
      }),
    },

    retryJobs: {
      permission: SUBMIT_MANY,
      http: bulkRoute('/v1/jobs:retry', 'Retry many jobs'),
      handler: unary(async (request, call) => {
        const findParent: FindJob = async (jobId) => {
          const parent = await modules.findJob(jobId);
          return parent !== undefined && maySeeSpec(call, parent.spec) ? parent : undefined;
        };
        const bulkRetry = new BulkRetry(findParent, journalRetryModules(modules));
        await bulkRetry.noteRetried(earlierEffectOf(call)?.changedJobIds ?? []);
        return act(modules, retryJobsFromWire(request), call, {
          states: ['waiting', 'succeeded', 'failed', 'cancelled', 'expired'],
          defaultStates: ['failed', 'expired'],
          // The first run of a schedule that is retried takes the turn, and that should be the earliest day.
          startsWithOldest: true,
          denial(job) {
            if (hasFailedAsExpected(job)) return 'its error was expected, so only a retry of this one job repeats it';
            return lacksSecrets(job.spec) ? 'it no longer has its secret values' : undefined;
          },
          refusal(job) {
            // A filter for waiting jobs would otherwise start all runs of a backfill at once.
            if (job.waitReason === 'overlap') return 'it waits for its turn in its schedule: see synod job explain';
            if (job.waitReason === 'caller') return 'it waits for its caller: see synod job explain';
            const { bundles, values } = modules.view;
            const refusal =
              refusalToEndWait(job) ?? bundles.refusalOfRetry(job.spec) ?? values.refusalOfRetry(job.spec);
            return refusal && reasonOf(modules, new CommandRefusedError(refusal));
          },
          apply: (jobModules, job) => bulkRetry.retry(jobModules, job),
        });
      }),
    },

    changeJobs: {
      permission: SUBMIT_MANY,
      http: bulkRoute('/v1/jobs:change', 'Change the priority, the queue or the delay of many jobs', { priority: 5 }),
      handler: unary((request, call) => {
        const { priority, queue, delayMs, ...selection } = changeJobsFromWire(request);
        if (queue !== undefined) checkQueue(call, queue);
        return act(modules, selection, call, {
          states: ['waiting', 'ready', 'running'],
          repeatsAfterConflict: true,
          denial({ state, parts, spec: { priority: currentPriority = 0, queue: currentQueue } }) {
            if (state === 'running' && parts === undefined) return 'its state is running';
            const isSame =
              (priority ?? currentPriority) === currentPriority && (queue ?? currentQueue) === currentQueue;
            return isSame && delayMs === undefined ? 'it already has these values' : undefined;
          },
          async apply(jobModules, { jobId, revision, parts }) {
            // The revision of a workflow or array rises whenever a child job progresses, so it is a condition only
            // if the caller has asked for that.
            const ifRevision = parts === undefined || selection.ifRevisions.size > 0 ? revision : undefined;
            const command = await changeOfChild(
              afterRead(jobModules),
              {
                type: 'changeJob',
                jobId,
                ifRevision,
                priority,
                queue,
                ...(delayMs !== undefined && { delayMs }),
              },
              modules.view,
            );
            return void (await changeJob(jobModules, command));
          },
        });
      }),
    },

    deleteJobs: {
      permission: SUBMIT_MANY,
      http: bulkRoute('/v1/jobs:delete', 'Delete many finished jobs'),
      handler: unary((request, call) => {
        const { immediate, withoutRecord, ...selection } = deleteJobsFromWire(request);
        if (withoutRecord) return deleteJobsWithoutRecord(modules, selection, call);
        const ancestors = new OwnAncestors(modules);
        return act(modules, selection, call, {
          states: [...FINAL_JOB_STATES],
          searchesStore: true,
          denial: () => undefined,
          async refusal(job) {
            const refusal = refusalOfDeletion(job, await ancestors.of(job));
            return refusal && reasonOf(modules, new CommandRefusedError(refusal));
          },
          async apply({ propose }, job) {
            expectReply(await propose(await prepareDeletion(modules, job, { immediate })), 'jobDeleted');
            return undefined;
          },
        });
      }),
    },
  });
}

async function act(
  modules: BulkModules,
  selection: Selection,
  call: CallContext,
  action: Action,
): Promise<{ result: WireBulkResultInput }> {
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const byFilter = selection.jobIds.length === 0;
  const filter = matchingChildren(modules, selection.filter, (spec) => maySeeSpec(call, spec));
  const wanted = withStates({ ...selection, filter }, action);
  const found: Found = byFilter ? await find(modules, wanted, action, call) : { jobIds: selection.jobIds, skipped: [] };
  const { skipped, nextCursor } = found;
  const rest = nextCursor === undefined ? { more: false } : { more: true, nextCursor };
  if (byFilter && selection.dryRun) return { result: { jobIds: [...found.jobIds], skipped, ...rest } };
  const isReversed = byFilter && action.startsWithOldest === true;
  const chosen = isReversed ? found.jobIds.toReversed() : found.jobIds;
  const changedEarlier = new Set(earlierEffectOf(call)?.changedJobIds);
  const jobIds: string[] = [];
  for (let at = 0; at < chosen.length;) {
    throwIfAborted(call);
    const jobModules = changingFor(modules, call);
    const jobs = await loadBatch(jobModules.findJob, chosen.slice(at, at + BATCH_SIZE));
    const batch = chosen.slice(at, at + jobs.length);
    at += jobs.length;
    const outcomes = await Promise.all(
      batch.map(async (jobId, index) => {
        if (changedEarlier.has(jobId)) return undefined;
        return actWithRepeats({ modules, call, wanted, action }, jobId, jobs[index], jobModules).catch(
          (error: unknown) => (isRecallUnanswered(error) ? error : reasonOf(modules, error)),
        );
      }),
    );
    for (const [index, jobId] of batch.entries()) {
      const outcome = outcomes[index];
      if (outcome === undefined) jobIds.push(jobId);
      else if (typeof outcome === 'string') skipped.push({ jobId, reason: outcome });
    }
    const unanswered = outcomes.find(isRecallUnanswered);
    if (unanswered) throw jobIds.length === 0 ? unanswered : incomplete(jobIds.length, unanswered.facts.jobId);
    await nextTurn();
    await modules.workingMemory.waitForCheckpoint();
  }
  return { result: { jobIds: isReversed ? jobIds.toReversed() : jobIds, skipped, ...rest } };
}

/**
 * Looks up the leading jobs of `jobIds`, until their records take `MAX_HELD_BYTES`. A retry proposes whole records, so
 * this bounds the commands too. The parent of a finished child job counts as well, because it is retried in its place.
 */
async function loadBatch(findJob: FindJob, jobIds: readonly string[]): Promise<(JobRecord | undefined)[]> {
  const jobs: (JobRecord | undefined)[] = [];
  const parentIds = new Set<string>();
  let bytes = 0;
  for (const jobId of jobIds) {
    const job = await findJob(jobId);
    jobs.push(job);
    bytes += estimateBytes(job);
    const parentId = job !== undefined && FINAL_JOB_STATES.has(job.state) ? job.part?.parent : undefined;
    if (parentId !== undefined && !parentIds.has(parentId)) {
      parentIds.add(parentId);
      // The caller may be allowed to see only the child job, which the action then reports by itself.
      bytes += estimateBytes(await findJob(parentId).catch(() => undefined));
    }
    if (bytes >= MAX_HELD_BYTES) break;
  }
  return jobs;
}

/** Prepares the modules for translating a command about a child job. A bulk action has already passed the read gate. */
function afterRead({ findJob }: EndedJobModules) {
  return { findJob, readPoint: () => Promise.resolve() };
}

/** Fails an aborted call, so that a partial result is never mistaken for a complete one. */
function throwIfAborted({ signal }: CallContext): void {
  if (signal.aborted) throw new RequestRefusedError({ code: 'shuttingDown' });
}

function withStates(selection: Selection, { states, defaultStates = states }: Action): Selection {
  return selection.filter.states.length > 0
    ? selection
    : { ...selection, filter: { ...selection.filter, states: defaultStates } };
}

interface Found {
  readonly jobIds: readonly string[];
  readonly skipped: SkippedJob[];
  /** Set if older jobs may match too. It is the id at which the search has ended. */
  readonly nextCursor?: string;
}

interface SkippedJob {
  readonly jobId: string;
  readonly reason: string;
}

/**
 * Finds the newest `BULK_MAX_JOBS` matching jobs that the action applies to, newest first. Jobs that the cluster would
 * refuse are added to `skipped` instead, so that they can't crowd out the others. Going by id lets a cursor reach each
 * job once, even if jobs move between the state and the history.
 */
async function find(
  modules: BulkModules,
  { filter, beforeJobId }: Selection,
  action: Action,
  call: CallContext,
): Promise<Found> {
  // A later try keeps the selection of the earlier ones: their jobs may match no longer, and newer jobs don't belong to it.
  const earlier = earlierEffectOf(call);
  const changedEarlier = new Set(earlier?.changedJobIds);
  const isNew = (jobId: string) => earlier !== undefined && (parseJobId(leadingJobId(jobId))?.slot ?? 0) > earlier.slot;
  let jobIds = [...changedEarlier];
  const skipped: SkippedJob[] = [];
  const reservedMs = call.remainingMs * RESERVED_SHARE;
  // One job more than a call can handle shows that there are more.
  const isFarEnough = (jobId: string) => jobId <= (jobIds[BULK_MAX_JOBS] ?? '');
  const take = async (jobs: readonly JobRecord[]): Promise<void> => {
    for (const job of jobs) {
      if (changedEarlier.has(job.jobId) || isNew(job.jobId) || denialOf(job, action) !== undefined) continue;
      const reason = await action.refusal?.(job);
      if (reason === undefined) jobIds.push(job.jobId);
      else if (skipped.length < BULK_MAX_JOBS) skipped.push({ jobId: job.jobId, reason });
    }
    if (jobIds.length > BULK_MAX_JOBS) jobIds = newestFirst(jobIds).slice(0, BULK_MAX_JOBS + 1);
    throwIfAborted(call);
  };
  for await (const jobs of matchingJobs(modules, filter, call, { beforeJobId, isFarEnough })) {
    await take(jobs);
    if (call.remainingMs < reservedMs) throw searchTimedOut();
  }
  let searchedToJobId = '';
  if (action.searchesStore === true) {
    // A large store takes several calls to search. Each leaves half of its time for acting on the jobs that it found.
    const actingMs = call.remainingMs / 2;
    for await (const { records, nextBeforeJobId = '' } of jobsOnlyInStore(modules, filter, call, beforeJobId)) {
      await take(records);
      searchedToJobId = nextBeforeJobId;
      if (isFarEnough(searchedToJobId) || call.remainingMs < actingMs) break;
    }
  }
  const covered = newestFirst(jobIds).filter((jobId) => jobId >= searchedToJobId);
  const nextCursor = covered.length > BULK_MAX_JOBS ? (covered[BULK_MAX_JOBS - 1] as string) : searchedToJobId;
  return {
    jobIds: covered.slice(0, BULK_MAX_JOBS),
    skipped: skipped.filter(({ jobId }) => jobId >= nextCursor),
    ...(nextCursor !== '' && { nextCursor }),
  };
}

/** A job that the history drops during the search is found again in the task store, so this also removes repeats. */
function newestFirst(jobIds: readonly string[]): string[] {
  return [...new Set(jobIds)].sort().reverse();
}

function searchTimedOut(): Error {
  return apiError(
    'SEARCH_TIMED_OUT',
    'There are too many jobs to search before the deadline, so none was changed. Narrow the filter by queue or time, or allow more time (--timeout on the command line).',
  );
}

/** What all jobs of one call have in common. */
interface BulkCall {
  readonly modules: BulkModules;
  readonly call: CallContext;
  readonly wanted: Selection;
  readonly action: Action;
}

/**
 * Like `actOn`, but reads the job again and repeats after a conflict or an unanswered recall. The caller can't repeat
 * the action for one job, and a prefetched job that comes back from a lost worker has a new revision.
 */
async function actWithRepeats(
  { modules, call, wanted, action }: BulkCall,
  jobId: string,
  job: JobRecord | undefined,
  jobModules: EndedJobModules,
): Promise<string | undefined> {
  for (let tries = 1; ; tries += 1) {
    try {
      const { propose, findJob } = jobModules;
      return await actOn(job, wanted.ifRevisions.get(jobId), wanted, action, {
        propose: (command) => propose(command, jobId),
        findJob,
      });
    } catch (error) {
      const isConflict = error instanceof CommandRefusedError && error.facts.code === 'revisionMismatch';
      const mayRepeat = isConflict
        ? action.repeatsAfterConflict
        : isRecallUnanswered(error) && call.remainingMs >= SHORTEST_RECALL_WAIT_MS;
      if (!mayRepeat || tries === MAX_TRIES || call.signal.aborted) throw error;
    }
    jobModules = changingFor(modules, call);
    job = job && (await jobModules.findJob(job.jobId));
  }
}

function isRecallUnanswered(error: unknown): error is RequestRefusedError & { facts: { code: 'recallUnanswered' } } {
  return error instanceof RequestRefusedError && error.facts.code === 'recallUnanswered';
}

/** Clients take RECALL_UNANSWERED to mean that nothing has changed, so a call that has changed jobs has another reason. */
function incomplete(changedJobs: number, jobId: string): Error {
  return apiError(
    'BULK_INCOMPLETE',
    `The action was applied to only ${changedJobs} of its jobs, because the worker that has prefetched job ${jobId} has not said whether the job has started: repeat it for the rest.`,
  );
}

/** Applies the action to one job, unless this is a dry run. Returns the reason if the job was skipped. */
async function actOn(
  job: JobRecord | undefined,
  ifRevision: number | undefined,
  { filter, dryRun }: Selection,
  action: Action,
  jobModules: EndedJobModules,
): Promise<string | undefined> {
  if (job === undefined) return 'there is no such job';
  if (ifRevision !== undefined && ifRevision !== job.revision) return CHANGED;
  if (!filter.states.includes(job.state)) return `its state is ${job.state}`;
  // A filter leaves out child jobs unless it asks for them. A child job that was named by its id is asked for.
  const isMatch = matchesFilter(job, job.part === undefined ? filter : { ...filter, parent: job.part.parent });
  const denial = denialOf(job, action) ?? (isMatch ? await action.refusal?.(job) : 'the filter does not find it');
  return denial !== undefined || dryRun ? denial : action.apply(jobModules, job);
}

function denialOf(job: JobRecord, { states, denial }: Action): string | undefined {
  return states.includes(job.state) ? denial(job) : `its state is ${job.state}`;
}

function reasonOf({ describe }: BulkModules, error: unknown): string {
  const refusal = error instanceof RpcError ? error.facts : describe(error);
  if (refusal === undefined || !REFUSALS.has(refusal.status)) throw error;
  return refusal.status === 'ABORTED' ? CHANGED : refusal.message;
}
