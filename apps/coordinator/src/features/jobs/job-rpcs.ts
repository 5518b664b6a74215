import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  CommandRefusedError,
  estimateShownJob,
  jobIdFromWire,
  jobToWire,
  listJobsFromWire,
  PAGE_MAX_BYTES,
  RequestRefusedError,
  resubmitJobFromWire,
  roomWarningOf,
  submitJobFromWire,
} from '@synod/contracts';
import type { ListJobsQuery } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { callUnary, encodedUnary, RpcError, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { hasDemands } from '@synod/scheduling';
import type { services, WireJobSpecInput, WireListJobsRequest, WireListJobsResponseInput } from '@synod/wire';
import { checkQueue, findJobFor, maySee, maySeeSpec, queuesOf } from '../../api/access/caller.js';
import { ANY_TOKEN, READ, RELAYED, SUBMIT, SUBMIT_MANY } from '../../api/access/permissions.js';
import { duration } from '../../api/http/query-time.js';
import { notKeptOf, ofPage } from '../../api/not-kept.js';
import type { NotKept } from '../../api/not-kept.js';
import { isRelayed, relayedMetadata } from '../../api/relayed.js';
import { leaderWaitMs, patienceOf } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { showValuesOfJob } from '../../api/shown-values.js';
import type { History } from '../../kernel/history/history.js';
import { listJobs } from '../../kernel/history/list-jobs.js';
import type { JobsPage, ListJobsOptions } from '../../kernel/history/list-jobs.js';
import type { MemoryCheck } from '../../kernel/memory/memory-check.js';
import type { CountLoaded, ReadMemory } from '../../kernel/memory/read-memory.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';
import { mapInSlices } from '../../kernel/slices.js';
import type { JobChanges } from '../../kernel/state/job-changes.js';
import { copyWarnings, explainingViewOfCaller, withNotCounted } from '../schedules/index.js';
import type { LivenessReader } from '../workers/index.js';
import {
  checkStepsInSlices,
  listChildren,
  showsItemsOf,
  withDisplayNames,
  replacementOf,
  withInnerSignals,
  withPendingReasons,
} from '../workflows/index.js';
import { submitOnce, withIdentityOfCall } from '../writes/index.js';
import type { SubmissionTry } from '../writes/index.js';
import { bulkRpcs } from './bulk-actions.js';
import { changeRpcs } from './change-job.js';
import { checkFenceHandler } from './check-fence.js';
import { withOtherValues } from './copy-values.js';
import { countRpcs } from './count-jobs.js';
import { countQueuedRpcs } from './count-queued.js';
import { waitingStepRpcs } from './waiting-steps.js';
import { deleteRpcs } from './delete-job.js';
import type { DeleteModules } from './delete-job.js';
import { copyOf } from './ended-jobs.js';
import { lacksFiles } from './lacks-files.js';
import { queueDefaults } from '../../api/queue-defaults.js';
import { withOutdated } from '../../api/shown-outdated.js';
import { explainJobHandler } from './explain-job.js';
import { FILTER_FIELDS, SUBMITTED_TIMES } from './job-filter-query.js';
import { historyIncomplete } from './matching-jobs.js';
import { listCalledJobs } from './list-called-jobs.js';
import { listOutdated } from './list-outdated.js';
import { listSorted } from './list-sorted.js';
import { checkHoldable, planJobsHandler } from './plan-jobs.js';
import { readEncodedSubmission } from './read-submission.js';
import { matchingChildren, pageWithRunInputs, withRunInputs } from './runs-of-children.js';
import { copyPayloadWarnings } from './round-notices.js';
import type { MessageModules } from './propose-message.js';
import { messageRpcs } from './send-message.js';
import type { StoredJobsModules } from './stored-jobs.js';
import type { Submissions, Submitted } from './submissions.js';
import { submitRoute } from './submit-route.js';
import { submitStreamHandler } from './submit-stream.js';
import type { SubmitStreamModules } from './submit-stream.js';
import { untilEnded } from './waits.js';
import { findByAlias } from './find-by-alias.js';

export interface JobRpcModules extends DeleteModules, SubmitStreamModules, Pick<StoredJobsModules, 'listStored'> {
  readonly submissions: Submissions;
  readonly storeValue?: MessageModules['storeValue'];
  readonly memoryCheck: Pick<MemoryCheck, 'check'>;
  readonly workingMemory: Pick<WorkingMemory, 'enter' | 'beginRead' | 'waitForCheckpoint'>;
  readonly jobChanges: Pick<JobChanges, 'ended' | 'watch'>;
  readonly history: Pick<History, 'list' | 'horizon' | 'timeSlices'>;
  /** The finished jobs on this coordinator's own disk. Excludes jobs that are kept only in an external database. */
  readonly ownHistory: Pick<History, 'find' | 'list' | 'scan' | 'missing' | 'losses' | 'horizon' | 'timeSlices'>;
  readonly livenessReader: Pick<LivenessReader, 'ask'>;
  readonly wallMs: () => number;
  /**
   * While this coordinator's history of finished jobs is incomplete, requests that need the history are forwarded to
   * other coordinators. This function then returns clients for those coordinators. At other times it returns undefined.
   */
  readonly relayedElsewhere: () => readonly InstanceType<(typeof services)['JobService']>[] | undefined;
}

export function jobRpcs(modules: JobRpcModules) {
  return defineRpcs({
    ...countRpcs(modules),

    ...countQueuedRpcs(modules),

    ...waitingStepRpcs(modules),

    ...bulkRpcs(modules),

    submitJob: {
      // This RPC has no `http` entry, because the HTTP route of `submitJobs` also accepts a single job.
      permission: SUBMIT,
      handler: unary(async (request, call) => {
        if (request.spec?.workflow) await checkStepsInSlices(request.spec, queueDefaults(modules.view));
        const submission = withIdentityOfCall(submitJobFromWire(request, queueDefaults(modules.view)), call);
        return singleAnswer(await submit(modules, submission, call, { fieldOf: () => 'spec' }));
      }),
    },

    submitJobs: {
      permission: SUBMIT,
      http: submitRoute,
      handler: encodedUnary(async (request, call) => {
        const submission = await readEncodedSubmission(request, queueDefaults(modules.view), modules.pacing.begin());
        return submit(modules, withIdentityOfCall(submission, call), call);
      }),
    },

    submitStream: {
      permission: SUBMIT_MANY,
      handler: submitStreamHandler(modules, (submission, call, remainingMs) =>
        submit(modules, submission, call, { remainingMs }),
      ),
    },

    getJob: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}',
        tag: 'jobs',
        summary: 'Get a job with its attempts',
        inPath: ['jobId'],
        times: { wait: duration('Waits up to this long for the job to finish before responding, such as 10s.') },
        responseField: 'job',
        problems: [404],
      },
      handler: unary(async (request, call) => {
        const jobId = jobIdFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        if (request.waitMs > 0) await untilEnded(modules, jobId, call, request.waitMs);
        const memory = await beginRead(modules, call);
        const known = await knownJob(modules, jobId, call);
        const maySeeRun = (spec: JobSpec) => maySeeSpec(call, spec);
        const [named = known] = await withDisplayNames([known], modules.findJob, maySeeRun);
        const record = await withRunInputs(named, modules.findJob, maySeeRun);
        await memory.count(estimateShownJob(record));
        const converted = jobToWire(withNotCounted(modules.view, withOutdated(modules.view, call, record)));
        if (known.keptForMs !== undefined && modules.view.keptJobs.isRemoved(known)) converted.removed = true;
        const replacedBy = await replacementOf(modules.findJob, known);
        if (replacedBy !== undefined) converted.replacedBy = replacedBy;
        if (lacksFiles(modules.view, known)) converted.filesNotKept = true;
        showValuesOfJob(modules.view, converted, call);
        const showsItems = known.parts !== undefined && (await showsItemsOf(known, modules.findJob, maySeeRun));
        const [job] = await withPendingReasons(explainingViewOfCaller(modules.view, call, modules.wallMs()), [
          withInnerSignals(modules.view, known, converted, showsItems),
        ]);
        return { job: job ?? null };
      }),
    },

    resubmitJob: {
      permission: SUBMIT,
      http: {
        method: 'POST',
        path: '/v1/jobs/{jobId}:resubmit',
        tag: 'jobs',
        summary: 'Submit a copy of a job',
        inPath: ['jobId'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        const jobId = jobIdFromWire(request);
        const submission = resubmitJobFromWire(request);
        await modules.reads.pass(leaderWaitMs(call.remainingMs));
        const job = withOtherValues(modules.view, await knownJob(modules, jobId, call), request.params);
        if (modules.view.idempotencyKeys.isReservedFor(job.jobId, modules.stampClock.wallMs())) {
          throw new CommandRefusedError({ code: 'uniqueKeyReserved', jobId: job.jobId, queue: job.spec.queue });
        }
        const copy = copyOf(job, modules.view.featureLevel);
        const { warning, ...submitted } = await submit(modules, { submission: { ...submission, ...copy } }, call);
        return {
          ...singleAnswer(submitted),
          warnings: [...copyWarnings(modules.view, job), ...copyPayloadWarnings(job), ...(warning ? [warning] : [])],
        };
      }),
    },

    listJobs: {
      permission: { ...READ, ...RELAYED },
      http: {
        method: 'GET',
        path: '/v1/jobs',
        tag: 'jobs',
        summary: 'List jobs, by default newest first, a page at a time',
        inQuery: [
          'pageSize',
          'pageToken',
          ...FILTER_FIELDS,
          'outdated',
          'parent',
          'view',
          'oldestFirst',
          'sort',
          'reverse',
          'offset',
          'prioritized',
          'kept',
        ],
        times: SUBMITTED_TIMES,
      },
      handler: unary((request, call) => listVisible(modules, request, call)),
    },

    ...changeRpcs(modules),

    ...messageRpcs(modules),

    ...deleteRpcs(modules),

    explainJob: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/explain',
        tag: 'jobs',
        summary: 'Explain why a job is not running, and what would let it start',
        inPath: ['jobId'],
        problems: [404],
      },
      handler: explainJobHandler(modules),
    },

    planJobs: {
      permission: READ,
      http: {
        method: 'POST',
        path: '/v1/jobs:plan',
        tag: 'jobs',
        summary: 'Preview a submission without submitting it',
        bodyRequired: true,
        example: { specs: [{ exec: { command: 'true' }, resources: { cpu: 1 } }] },
      },
      handler: planJobsHandler(modules),
    },

    checkFence: {
      permission: ANY_TOKEN,
      http: {
        method: 'GET',
        path: '/v1/jobs/{jobId}/fence',
        tag: 'jobs',
        summary: 'Check whether a fencing token is still current',
        inPath: ['jobId'],
        inQuery: ['fencingToken'],
        required: ['fencingToken'],
        problems: [404],
      },
      handler: checkFenceHandler(modules),
    },
  });
}

/** Reads pass the read gate together. This gives each its own turn, so that it is counted before the next loads jobs. */
async function beginRead({ workingMemory }: JobRpcModules, call: CallContext, expectedBytes = 0): Promise<ReadMemory> {
  await nextTurn();
  return workingMemory.beginRead(() => patienceOf(call), expectedBytes);
}

async function knownJob({ findJob }: JobRpcModules, jobId: string, call: CallContext): Promise<JobRecord> {
  const job = await findJobFor(call, findJob)(jobId);
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  return job;
}

/** Returns a page of the jobs that the caller may see. A page may be short or empty even if more pages follow. */
async function listVisible(
  modules: JobRpcModules,
  asked: WireListJobsRequest,
  call: CallContext,
): Promise<WireListJobsResponseInput> {
  const [only = '', another] = queuesOf(call);
  if (asked.queue !== '') checkQueue(call, asked.queue);
  const request = asked.queue === '' && another === undefined ? { ...asked, queue: only } : asked;
  const query = listJobsFromWire(request);
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  const others = modules.relayedElsewhere();
  const {
    jobs = [],
    nextPageToken,
    notKept,
  } = others === undefined ? await listHere(modules, query, call) : await listElsewhere(others, request, call);
  const isVisible = (spec: WireJobSpecInput | null | undefined): boolean =>
    maySee(call, spec?.queue ?? '') && (spec?.workflow?.steps ?? []).every(({ job }) => isVisible(job));
  const visible = jobs.filter(({ spec }) => isVisible(spec));
  if (!query.summary) for (const job of visible) showValuesOfJob(modules.view, job, call, true);
  return {
    jobs: await withPendingReasons(explainingViewOfCaller(modules.view, call, modules.wallMs()), visible),
    nextPageToken,
    notKept,
  };
}

async function listHere(
  modules: JobRpcModules,
  query: ListJobsQuery,
  call: CallContext,
): Promise<WireListJobsResponseInput> {
  const memory = await beginRead(modules, call, PAGE_MAX_BYTES);
  if (query.outdated) {
    const outdated = await listOutdated(modules, query, call, memory.count);
    memory.keepOnly(estimateBytes(outdated.jobs));
    return { ...outdated, jobs: await mapInSlices(outdated.jobs, jobToWire) };
  }
  const filter = matchingChildren(modules, query.filter, (spec) => maySeeSpec(call, spec));
  const page = await pageOf(modules, { ...query, filter }, call, memory.count);
  const { jobs, nextPageToken } = await pageWithRunInputs(modules, page, query, (spec) => maySeeSpec(call, spec));
  memory.keepOnly(estimateBytes(jobs));
  // A list of child jobs has an entry for each child, whether or not its record is kept.
  const notKept = query.filter.parent === undefined ? notKeptOf(modules.history, query.filter, call) : undefined;
  return {
    jobs: await mapInSlices(jobs, jobToWire),
    nextPageToken,
    notKept: notKeptOfPage(notKept, query, { jobs, nextPageToken }),
  };
}

/** Returns `notKept` if the page is the one that reaches back to the missing jobs. */
function notKeptOfPage(notKept: NotKept | undefined, query: ListJobsQuery, { jobs, nextPageToken }: JobsPage) {
  const { sorting, filter, beforeJobId } = query;
  if (sorting) return ofPage(notKept, [], sorting.descending ? nextPageToken === '' : !sorting.cursor.after);
  if (filter.oldestFirst) return ofPage(notKept, jobs.toReversed(), beforeJobId === undefined);
  return ofPage(notKept, jobs, nextPageToken === '');
}

async function pageOf(
  modules: JobRpcModules,
  query: ListJobsQuery,
  call: CallContext,
  countLoaded: CountLoaded,
): Promise<JobsPage> {
  const { parent: jobId } = query.filter;
  if (jobId === undefined) {
    // Searching millions of jobs takes longer than a client waits, so a page gets half of the time to the deadline.
    const reservedMs = call.remainingMs / 2;
    const options: ListJobsOptions = {
      isVisible: ({ spec }) => maySeeSpec(call, spec),
      annotate: (job) => withNotCounted(modules.view, withOutdated(modules.view, call, job)),
      isOutOfTime: () => call.signal.aborted || call.remainingMs < reservedMs,
      countLoaded,
    };
    if (query.sorting) return listSorted(modules, query, query.sorting, options);
    const aliased = await findByAlias(modules.view, modules.findJob, query.filter);
    return aliased === undefined ? listJobs(modules, query, options) : { jobs: [aliased], nextPageToken: '' };
  }
  const parent = await findJobFor(call, modules.findJob)(jobId);
  if (parent === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  if (parent.parts === undefined) return listCalledJobs(modules.findJob, parent, query, countLoaded);
  return listChildren(
    { view: modules.view, findJob: modules.findJob, history: modules.ownHistory },
    parent,
    query,
    countLoaded,
  );
}

/**
 * Asks the other coordinators in turn to list the jobs, because this coordinator's job history is incomplete. Refuses a
 * request that was itself forwarded, to prevent forwarding loops.
 */
async function listElsewhere(
  others: readonly InstanceType<(typeof services)['JobService']>[],
  request: WireListJobsRequest,
  call: CallContext,
): Promise<WireListJobsResponseInput> {
  if (isRelayed(call)) throw historyIncomplete();
  const metadata = relayedMetadata(call);
  for (const client of others) {
    try {
      return await callUnary(client, 'listJobs', request, { metadata, deadlineMs: call.remainingMs });
    } catch (error) {
      const code = error instanceof RpcError ? error.code : 'UNKNOWN';
      if (code !== 'UNAVAILABLE' && code !== 'DEADLINE_EXCEEDED') throw error;
    }
  }
  throw historyIncomplete();
}

interface SubmitAnswer {
  readonly jobIds: string[];
  readonly replayed: boolean;
  readonly duplicates?: number[];
  readonly handlerConflict?: NonNullable<Submitted['handlerConflict']>;
  readonly warning?: string;
}

async function submit(
  modules: JobRpcModules,
  current: SubmissionTry,
  call: CallContext,
  { fieldOf = (index: number) => `specs[${index}]`, remainingMs = () => call.remainingMs } = {},
): Promise<SubmitAnswer> {
  const { submission, write } = current;
  const submitted = await submitOnce(modules, current, { call, remainingMs }, async (isAccepted) => {
    if (!isAccepted && submission.specs.some(hasDemands)) {
      await modules.reads.pass(leaderWaitMs(remainingMs()));
      await checkHoldable(modules.view, submission.specs, fieldOf);
    }
    return modules.submissions.submit(submission, call, remainingMs(), write);
  });
  const { jobIds, replayed, duplicates, handlerConflict } = submitted;
  const warning = submission.source?.file ? undefined : roomWarningOf(submission.specs);
  return {
    jobIds: [...jobIds],
    replayed,
    ...(duplicates && { duplicates: [...duplicates] }),
    ...(handlerConflict && { handlerConflict }),
    ...(warning && { warning }),
  };
}

function singleAnswer({ jobIds, replayed, duplicates, handlerConflict, warning }: SubmitAnswer) {
  return {
    jobId: jobIds[0] ?? '',
    replayed,
    ...(duplicates && { duplicate: true }),
    ...(handlerConflict && { handlerConflict }),
    ...(warning && { warning }),
  };
}
