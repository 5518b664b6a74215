import { RequestRefusedError } from '@synod/contracts';
import type {
  CancelJob,
  ChangeJob,
  Command,
  CommandReply,
  JobId,
  JobRecord,
  JobSpec,
  RetryJob,
  SubmitJobs,
} from '@synod/jobs';
import { carriedInputs, lacksSecretResults, lacksSecrets, submittedSpec, withInputs } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { findJobFor } from '../../api/access/caller.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

// Operations on a job that may have finished. A finished job is eventually moved from the replicated state to the job
// history on disk. If the state doesn't know a job, these functions look for it in the history.

export interface EndedJobModules {
  /** A bulk action also names the selected job that the command acts on. */
  readonly propose: (command: Command, selectedJobId?: JobId) => Promise<CommandReply>;
  /** Looks up a job, either in the replicated state or in the on-disk history of finished jobs. */
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
}

/** Binds `propose` and `findJob` to a call, so that they act with the caller's identity and permissions. */
export function changingFor({ propose, findJob, view }: RpcContext, call: CallContext): EndedJobModules {
  const options = { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) };
  const lastDeletion = view.deletions.lastOrder;
  return {
    propose: (command, selectedJobId) =>
      propose(withLastDeletion(command, lastDeletion), selectedJobId ? { ...options, selectedJobId } : options, call),
    findJob: findJobFor(call, findJob),
  };
}

/** Lets the state machine tell whether the job in a command may have been deleted since it was read from the history. */
function withLastDeletion(command: Command, lastDeletion: number): Command {
  if (command.type === 'changeJob' && command.ended !== undefined) return { ...command, lastDeletion };
  const hasRecord = command.type === 'retryJob' && (command.ended ?? command.calledJobs) !== undefined;
  return hasRecord && lastDeletion > 0 ? { ...command, lastDeletion } : command;
}

/** Cancels a job. Returns whether the job had already ended, and whether `force` has ended waits for its handlers. */
export async function cancelJob(
  { propose, findJob }: EndedJobModules,
  command: CancelJob,
): Promise<{ readonly alreadyFinal: boolean; readonly endedWaits?: true }> {
  const reply = await propose(command);
  const isInHistory = isUnknown(reply) && (await findJob(command.jobId)) !== undefined;
  if (isInHistory) return { alreadyFinal: true };
  const { alreadyFinal, endedWaits } = expectReply(reply, 'jobCancelled');
  return { alreadyFinal, ...(endedWaits && { endedWaits }) };
}

/**
 * Retries a job and returns its new revision. A job that was already moved to the job history is first brought back
 * from there.
 */
export async function retryJob({ propose, findJob }: EndedJobModules, command: RetryJob): Promise<number> {
  const reply = await propose(command);
  const ended = isUnknown(reply) ? await findJob(command.jobId) : undefined;
  if (ended !== undefined && command.corrected === undefined) checkSecretsKept(ended);
  if (ended !== undefined) checkSecretResultsKept(ended, command);
  const last = ended === undefined ? reply : await propose({ ...command, ended });
  return expectReply(await withShownState(findJob, last), 'jobChanged').revision;
}

/** The state machine calls a prefetched job `assigned`, but its users see it as `ready`. */
async function withShownState(findJob: EndedJobModules['findJob'], reply: CommandReply): Promise<CommandReply> {
  if (reply.type !== 'refused') return reply;
  const { refusal } = reply;
  if (refusal.code !== 'jobStateUnfit' || refusal.state !== 'assigned') return reply;
  const job = await findJob(refusal.jobId);
  return job?.state === 'ready' ? { ...reply, refusal: { ...refusal, state: 'ready' } } : reply;
}

/** Changes a job and returns its new revision. Of a job in the history, only the payload can be changed. */
export async function changeJob({ propose, findJob }: EndedJobModules, command: ChangeJob): Promise<number> {
  const reply = await propose(command);
  const { jobId } = command;
  const ended = isUnknown(reply) ? await findJob(jobId) : undefined;
  if (ended === undefined) return expectReply(reply, 'jobChanged').revision;
  if (command.correction === undefined)
    throw new RequestRefusedError({ code: 'jobRetired', jobId, state: ended.state });
  checkSecretsKept(ended);
  return expectReply(await propose({ ...command, ended }), 'jobChanged').revision;
}

/**
 * Returns the fields of a submission that copies `job`. The copy has the job's inputs, and the copy of a schedule's run
 * is a run of that schedule too.
 */
export function copyOf(job: JobRecord, featureLevel: number): Pick<SubmitJobs, 'specs' | 'isCopy' | 'isRun'> {
  return { specs: [specToResubmit(job, featureLevel)], isCopy: true, ...(job.firing !== undefined && { isRun: true }) };
}

/** Returns the spec for a copy of `job`, without its delay, start time and expiry time. */
function specToResubmit(job: JobRecord, featureLevel: number): JobSpec {
  checkSecretsKept(job);
  if (job.part !== undefined)
    throw apiError(
      'JOB_STATE_UNFIT',
      `Job ${job.jobId} is a child job of ${job.part.parent} and would run without its input: retry it, or resubmit its parent.`,
    );
  const { delayMs: _delay, runAtMs: _runAt, expiresAtMs: _expiresAt, ...spec } = submittedSpec(job);
  return withInputs(spec, carriedInputs(job, featureLevel));
}

export function checkSecretsKept({ jobId, spec }: JobRecord): void {
  if (!lacksSecrets(spec)) return;
  const why = 'it comes from the task store, or from a backup without a passphrase';
  throw apiError('SECRETS_NOT_KEPT', `Job ${jobId} no longer has its secret values, as ${why}: submit it again.`);
}

/** A retry that keeps the journal would give the handler a placeholder instead of a called job's result. */
function checkSecretResultsKept({ jobId, state, journal }: JobRecord, { fresh, fromEntry }: RetryJob): void {
  const keepsEntries = !fresh && fromEntry === undefined && state !== 'succeeded';
  if (keepsEntries && lacksSecretResults(journal)) throw secretResultsNotKept(jobId);
}

export function secretResultsNotKept(jobId: JobId): Error {
  return apiError(
    'SECRETS_NOT_KEPT',
    `Job ${jobId} no longer has the secret results of the jobs that it has called, as it comes from the task store, or from a backup without a passphrase. To run all its steps again, run: synod job retry ${jobId} --fresh`,
  );
}

export function isUnknown(reply: CommandReply): boolean {
  return reply.type === 'refused' && reply.refusal.code === 'jobUnknown';
}
