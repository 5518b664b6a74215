import { CommandRefusedError } from '@synod/contracts';
import {
  awaitsAfterRetry,
  childNameAt,
  cutsJournal,
  EMPTY_JOURNAL,
  findCalledJobs,
  hasHandlers,
  hasLaterPayload,
  isEmptyJournal,
  lacksSecretResults,
  lacksSecrets,
  planJournalRetry,
  refusalOfCalledJobs,
  retryRefusal,
} from '@synod/jobs';
import type { CalledBy, Journal, JobId, JobRecord, JobsView, RetryJob } from '@synod/jobs';
import { isFinal } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { pathOfTarget } from '../workflows/index.js';
import { secretResultsNotKept } from './ended-jobs.js';
import { retryPayloadNotice } from './round-notices.js';

/** The most that the records of called jobs may add to a retry command, which must fit into one log entry. */
const MAX_CALLED_JOBS_BYTES = 2 * 2 ** 20;

export interface JournalRetryModules {
  /** Finds a job in any queue. A caller's retry includes the jobs that it has called, wherever they ran. */
  readonly findAnyJob: FindJob;
  /** Whether the replicated state has the job, so that a command needs no copy of its record. */
  readonly isInState: (jobId: JobId) => boolean;
  readonly isInOpenCall: JobsView['isInOpenCall'];
  readonly featureLevel: () => number;
}

export function journalRetryModules({
  view,
  findJob,
}: {
  readonly view: Pick<JobsView, 'job' | 'isInOpenCall' | 'featureLevel'>;
  readonly findJob: FindJob;
}): JournalRetryModules {
  return {
    findAnyJob: findJob,
    isInState: (jobId) => view.job(jobId) !== undefined,
    isInOpenCall: (jobId, calledBy) => view.isInOpenCall(jobId, calledBy),
    featureLevel: () => view.featureLevel,
  };
}

type Call = Pick<CalledBy, 'jobId' | 'name' | 'index'>;

/** Returns the call that created a finished job, if that call is over. */
export function endedCall({ isInOpenCall }: JournalRetryModules, job: JobRecord): Call | undefined {
  if (job.calledBy === undefined || !isFinal(job) || isInOpenCall(job.jobId, job.calledBy)) return undefined;
  const { jobId, name, index } = job.calledBy;
  return { jobId, name, index };
}

/**
 * Returns the call whose handler has gone on without a finished job. A caller that has only ended with the job hasn't
 * gone on, because its retry takes the job's new outcome. In that case its own caller may have gone on.
 */
export async function abandoningCall(modules: JournalRetryModules, job: JobRecord): Promise<Call | undefined> {
  const call = endedCall(modules, job);
  if (call === undefined) return undefined;
  const caller = await findCaller(modules, job.calledBy as CalledBy);
  if (caller === undefined || !awaitsAfterRetry(caller, job.jobId, modules.featureLevel())) return call;
  return abandoningCall(modules, caller);
}

/** A caller that is a step or an array task gets a new id with each retry, so it is found by its place. */
async function findCaller(modules: JournalRetryModules, { jobId, place }: CalledBy): Promise<JobRecord | undefined> {
  if (place === undefined) return modules.findAnyJob(jobId);
  const parent = await modules.findAnyJob(place.parent);
  const { index, item, deeper = [] } = place;
  return parent && modules.findAnyJob(nameOfChild(parent, item === undefined ? [index] : [index, item, ...deeper]));
}

function nameOfChild({ jobId, spec }: JobRecord, path: readonly number[]): string {
  return `${jobId}.${childNameAt(spec, path)}`;
}

/** What a retry does with journals. The API's message JournalRetry describes the fields. */
export interface JournalSummary {
  readonly kept: string[];
  readonly removed: string[];
  readonly resumedChildren: number;
  readonly restartedChildren: number;
  readonly retriedCalledJobs: number;
  readonly recreatedCalledJobs: number;
  readonly keptFailures: string[];
  readonly resumedCalls?: string[];
  readonly returnedMessages?: number;
  readonly resumesCleanUp?: true;
  readonly payloadNotice?: string;
}

/**
 * Adds the journals and called jobs that the state machine needs from the job history to a retry command. Also returns
 * a summary of what the retry does with journals, unless it affects none. Throws if the retry would be refused.
 */
export async function prepareJournalRetry(
  modules: JournalRetryModules,
  job: JobRecord,
  asked: RetryJob,
): Promise<{ readonly command: RetryJob; readonly journal?: JournalSummary }> {
  if (asked.ifRevision !== undefined && asked.ifRevision !== job.revision && isFinal(job)) {
    throw new CommandRefusedError({ code: 'revisionMismatch', revision: job.revision });
  }
  const childJournal = await journalOfNamedChild(modules, job, asked);
  const wanted = { ...asked, ...(childJournal && { childJournal }) };
  const plan = planJournalRetry(job, wanted, modules.featureLevel());
  if ('code' in plan) throw new CommandRefusedError(plan);
  const { journals, resumedCalls, returnedMessages, resumesCleanUp, laterPayloads, ...ofJournals } = plan;
  if (journals.some(lacksSecretResults)) throw secretResultsNotKept(job.jobId);
  const { kept, removed, resumedChildren, restartedChildren } = plan;
  const isConcerned =
    kept.length + removed.length + resumedChildren + restartedChildren + laterPayloads > 0 || resumesCleanUp;
  if (!isConcerned && !cutsJournal(asked)) return { command: wanted };
  const called =
    (await readCalledJobs(modules, job.jobId, journals, () => false)) ??
    (await readCalledJobs(modules, job.jobId, journals, hasNeverRun));
  if (called === undefined) throw new CommandRefusedError(retryRefusal(job.jobId, 'calledJobsTooLarge'));
  const { fields, retriedCalledJobs, recreatedCalledJobs } = called;
  const allLaterPayloads = laterPayloads + called.laterPayloads;
  return {
    // The summary holds only for this revision of the job.
    command: { ...wanted, ...fields, ifRevision: job.revision },
    journal: {
      ...ofJournals,
      retriedCalledJobs,
      recreatedCalledJobs,
      ...(resumedCalls.length > 0 && { resumedCalls }),
      ...(returnedMessages > 0 && { returnedMessages }),
      ...(resumesCleanUp && { resumesCleanUp }),
      ...(allLaterPayloads > 0 && { payloadNotice: retryPayloadNotice(job, allLaterPayloads) }),
    },
  };
}

/** Reads the journal of the child job that the command names. Its parent doesn't keep every child's journal. */
async function journalOfNamedChild(
  { findAnyJob }: JournalRetryModules,
  parent: JobRecord,
  command: RetryJob,
): Promise<Journal | undefined> {
  if (command.part === undefined || !hasHandlers(parent.spec)) return undefined;
  const child = await findAnyJob(nameOfChild(parent, pathOfTarget(command)));
  if (child === undefined || child.parts !== undefined || child.spec.task.kind !== 'handler') return undefined;
  const isPlaceholder = child.jobId.includes('.');
  if (isPlaceholder || lacksSecrets(child.spec)) return undefined;
  return child.journal ?? (child.state === 'succeeded' ? undefined : EMPTY_JOURNAL);
}

/** A job that has never run can be created again without repeating work or losing a signal or a message. */
function hasNeverRun({ attempts, journal }: JobRecord): boolean {
  return attempts.length === 0 && isEmptyJournal(journal ?? EMPTY_JOURNAL);
}

/**
 * Reads the called jobs that a retry affects, and returns the command's fields and the summary's counts for them.
 * Returns undefined if their records don't fit into the command. The jobs that `isReplaced` selects need no record,
 * because their callers create them again.
 */
async function readCalledJobs(
  { findAnyJob, isInState, featureLevel }: JournalRetryModules,
  jobId: JobId,
  journals: readonly Journal[],
  isReplaced: (job: JobRecord) => boolean,
) {
  const calledJobs: JobRecord[] = [];
  const missingCalledJobs: JobId[] = [];
  let bytes = 0;
  let replaced = 0;
  const search = findCalledJobs(journals, featureLevel());
  let step = search.next();
  while (!step.done) {
    const found = await findAnyJob(step.value);
    const needsCopy = !isInState(step.value);
    // A job from the task store has lost its secrets, so its caller has to create it again.
    const isMasked = found !== undefined && (lacksSecrets(found.spec) || lacksSecretResults(found.journal));
    const replaces = needsCopy && found !== undefined && isReplaced(found);
    if (replaces) replaced += 1;
    const job = replaces || (needsCopy && isMasked) ? undefined : found;
    if (job === undefined) {
      missingCalledJobs.push(step.value);
    } else if (needsCopy) {
      calledJobs.push(job);
      bytes += Buffer.byteLength(JSON.stringify(job));
      if (bytes > MAX_CALLED_JOBS_BYTES) return undefined;
    }
    step = search.next(job);
  }
  const refusal = refusalOfCalledJobs(jobId, step.value);
  if (refusal !== undefined) throw new CommandRefusedError(refusal);
  return {
    fields: {
      ...(calledJobs.length > 0 && { calledJobs }),
      ...(missingCalledJobs.length > 0 && { missingCalledJobs }),
    },
    retriedCalledJobs: step.value.retried.length + replaced,
    recreatedCalledJobs: step.value.recreated - replaced,
    laterPayloads: step.value.retried.filter(hasLaterPayload).length,
  };
}
