import { createHash } from 'node:crypto';
import { checkSignalName } from '@synod/contracts';
import type { SignalRequest } from '@synod/contracts';
import { findSignal, hasItems, isMarkedKey, isSameSignal, stepsOf, takesSignalOnly } from '@synod/jobs';
import type { JobRecord, SignalHandler } from '@synod/jobs';
import { expectReply } from '../../api/rpc-context.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { isChildName, lacksParentJob, parentNotStarted, signalStep, warningOfMissingData } from '../workflows/index.js';
import type { EndedJobModules } from './ended-jobs.js';
import { checkTakesSignals, missingNameError, signalRefusal } from './signal-refusals.js';

interface SignalModules extends EndedJobModules {
  /** Resolves once `findJob` sees every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

/** What became of an accepted signal. The API's message SignalJobResponse describes the fields. */
interface SignalResult {
  readonly outcome: 'delivered' | 'kept' | 'repeated';
  readonly name?: string;
  readonly waitsFor?: string;
  readonly warning?: string;
}

const ENDED = { outcome: 'ended', waitsFor: undefined } as const;

/** Gives a `wait` step or a job's handler its signal. Throws unless the signal was accepted, now or earlier. */
export async function signalJob(modules: SignalModules, request: SignalRequest): Promise<SignalResult> {
  const { findJob, readPoint } = modules;
  await readPoint();
  const named = await findJob(request.jobId);
  if (named?.spec.task.kind === 'handler') throw missingNameError(request.jobId, named);
  const dot = request.jobId.lastIndexOf('.');
  const job = named === undefined && dot >= 0 ? await findJob(request.jobId.slice(0, dot)) : undefined;
  if (job === undefined || job.spec.task.kind === 'workflow') {
    const outcome = await signalStep(modules, request);
    const warning = named && (await warningOfApproval(findJob, named, request));
    return { outcome, ...(warning && { warning }) };
  }
  return signalHandler(modules, job, request.jobId.slice(dot + 1), request);
}

/** The signal has been accepted, and can't be changed, so the warning says how to give another. */
async function warningOfApproval(
  findJob: SignalModules['findJob'],
  { part, spec }: JobRecord,
  { rejected, data }: SignalRequest,
): Promise<string | undefined> {
  if (rejected || part === undefined || !takesSignalOnly(spec.task)) return undefined;
  const warning = await warningOfMissingData(findJob, part, data);
  const retry = `synod workflow retry ${part.parent} --from ${part.step}`;
  return warning && `${warning}. To approve again with --data, wait for the run's end or cancel it, and run: ${retry}`;
}

async function signalHandler(
  { propose, findJob }: SignalModules,
  job: JobRecord,
  name: string,
  request: SignalRequest,
): Promise<SignalResult> {
  checkTakesSignals(job, await hasTasks(findJob, job), name);
  checkSignalName(name);
  if (lacksParentJob(job) && !isFinal(job)) throw parentNotStarted(job, 'give the signal when that has started');
  const reply = await propose(commandFor(job, name, request));
  // The state machine doesn't know a job that has finished and moved to the job history.
  const isInHistory = reply.type === 'refused' && reply.refusal.code === 'jobUnknown';
  const { outcome, waitsFor } = isInHistory ? ENDED : expectReply(reply, 'jobSignalled');
  if (outcome === 'delivered' || outcome === 'kept' || outcome === 'repeated') {
    return { outcome, name, ...(waitsFor !== undefined && { waitsFor }) };
  }
  const latest = (await findJob(job.jobId)) ?? job;
  const earlier = findSignal(latest.journal, name);
  if (outcome === 'ended' && earlier !== undefined && isSameSignal(earlier, request)) {
    return { outcome: 'repeated', name };
  }
  throw signalRefusal(outcome, latest, name, request);
}

/** Whether the job is an array or a step with items. Until a step's turn, only its workflow's spec shows that. */
async function hasTasks(findJob: SignalModules['findJob'], { jobId, part, parts }: JobRecord): Promise<boolean> {
  if (part?.step === undefined || !isChildName(jobId)) return parts !== undefined;
  const workflow = await findJob(part.parent);
  const step = workflow && stepsOf(workflow.spec)[part.index];
  return step !== undefined && hasItems(step);
}

function commandFor(
  { jobId, part }: JobRecord,
  name: string,
  { jobId: _, idempotencyKey, ...content }: SignalRequest,
): SignalHandler {
  // The key covers the name and the content, so that a different signal with the same key isn't taken for a repetition.
  const keyed = JSON.stringify([idempotencyKey, name, content.rejected, content.data]);
  return {
    type: 'signalHandler',
    // A child job that waits for its turn has no id of its own yet.
    ...(part !== undefined && isChildName(jobId) ? { jobId: part.parent, part: part.index } : { jobId }),
    name,
    ...(idempotencyKey === '' ? {} : { key: createHash('sha256').update(keyed).digest('base64url') }),
    ...(idempotencyKey !== '' && !isMarkedKey(idempotencyKey) && { hasUserKey: true }),
    ...content,
  };
}
