import type { WorkerOptions } from 'bullmq';
import type { Attempt, Job } from '../../index.js';
import { hasCode, refusal, warn } from '../errors.js';
import { isGenerated } from '../flows/ids.js';
import { START_UNKNOWN, countersNote, hasStalled } from '../jobs/counters.js';
import { decode, type Child, type Envelope } from '../jobs/envelope.js';
import { jobJson, newJobJson } from '../jobs/json.js';
import { NOT_STARTED } from '../jobs/log-lines.js';
import { warnOfExpiringIds } from '../jobs/retention.js';
import { foreignJobError } from '../redis/separation.js';
import { readQueue, type Scope } from '../scope.js';
import { ActiveJob, type Context } from './active-job.js';

const OFFER_AGAIN_MS = 5_000;
/** A record keeps only 16 attempts, so what is in none of these last ones is recorded again. */
const RECENT_ATTEMPTS = 12;

type OnError = (error: unknown) => void;

/** Without a job's record, a worker can't count its stalls and attempts, or tell which of its children has failed. */
function unreadableJobs(): Error {
  return refusal(
    "A worker whose process can't read its jobs",
    'it could not obey maxStalledCount or attempts, so it leaves the jobs that it must read in their queue. ' +
      'Give useSynod() or SYNOD_TOKEN a token with the role submitter besides its workerToken. It must cover all queues of a flow.',
  );
}

/** Reports at a worker's start that it can't read jobs. Otherwise only the first retry would show that. */
export async function checkReadAccess(scope: Scope, onError: OnError): Promise<void> {
  await readQueue(scope).catch((error: unknown) => {
    if (hasCode(error, 'permissionDenied', 'unauthenticated')) onError(unreadableJobs());
  });
}

/** Describes an assigned job to BullMQ. A first attempt needs no request for that. */
export async function prepareJob(
  scope: Scope,
  context: Context,
  { name, maxStalledCount = 1, skipStalledCheck, removeOnComplete }: WorkerOptions,
  onError: OnError,
): Promise<ActiveJob> {
  const envelope = decode(context.payload);
  const foreignError = foreignJobError(scope, envelope);
  if (foreignError) {
    onError(foreignError);
    return giveBack(context);
  }
  // The job doesn't depend on this check, so it neither waits for it nor fails with it.
  if (!removeOnComplete && keepsItsId(envelope)) warnOfExpiringIds(scope).catch(() => undefined);
  const record = context.attempt > 1 ? await readRecord(scope, context, context.jobId, onError) : undefined;
  const json = record
    ? jobJson(record, envelope)
    : newJobJson(envelope, context.jobId, context.priority, context.nominalMs);
  if (!record) {
    json.attemptsMade += context.failures ?? 0;
    json.attemptsStarted += context.attempt;
  }
  json.processedOn = Date.now();
  if (name) json.processedBy = name;
  if (
    json.progress !== 0 &&
    record?.attempts.slice(-RECENT_ATTEMPTS).every(({ progressValue }) => progressValue === undefined)
  ) {
    context.progress(0, '', json.progress);
  }

  const earlier = record?.attempts.filter(({ attempt }) => attempt < context.attempt) ?? [];
  warnOfRepeat(earlier.at(-1), skipStalledCheck);
  // BullMQ fails a job that has a deferred failure without calling its processor.
  const stallsSinceRetry = earlier.some(
    (attempt) => hasStalled(attempt) && attempt.assignedAtMs >= (record?.retriedAtMs ?? 0),
  );
  if (stallsSinceRetry && json.stalledCounter > maxStalledCount && !envelope.repeatJobKey) {
    json.deferredFailure = 'job stalled more than allowable limit';
  }
  const failed = await findFatalChild(scope, context, envelope, onError);
  if (failed) json.deferredFailure = `child ${failed.key} failed`;
  const job = new ActiveJob(context, envelope, json, earlier);
  if (record && context.attempt > RECENT_ATTEMPTS) job.closingNote = countersNote(json);
  return job;
}

/** Whether the application has chosen the job's id, and never removes the job. */
function keepsItsId({ opts: { jobId, parent, removeOnComplete } }: Envelope): boolean {
  return Boolean(jobId && !isGenerated(jobId) && !parent && !removeOnComplete);
}

/** Warns if a job runs again where Redis would not have let it. */
function warnOfRepeat(previous: Attempt | undefined, skipStalledCheck = false): void {
  if (previous?.errorType === START_UNKNOWN)
    warn(
      'A lost worker had prefetched a job, and may have run it already. useSynod({ prefetch: false }) or SYNOD_BULLMQ_PREFETCH=false avoids that.',
    );
  if (previous?.state === 'lost' && skipStalledCheck)
    warn("On Synod, a lost worker's jobs run again despite skipStalledCheck. Use maxStalledCount: 0 to fail them.");
}

/** Returns a failed child with `failParentOnFailure`. A child without a result may also be unfinished. */
async function findFatalChild(
  scope: Scope,
  context: Context,
  envelope: Envelope,
  onError: OnError,
): Promise<Child | undefined> {
  const { children } = envelope;
  if (!children) return undefined;
  const withoutResult = children.filter(({ step }) => !(step in context.resultTexts));
  const suspects = withoutResult.filter(({ onFailure }) => onFailure === 'failParent');
  const mayContinue = withoutResult.some(({ onFailure }) => onFailure === 'continueParent');
  if (suspects.length === 0 && !(mayContinue && withoutResult.length > 1)) return undefined;
  const { parent = '' } = await readRecord(scope, context, context.jobId, onError);
  const flow = await readRecord(scope, context, parent, onError);
  const failed = new Set(flow.parts?.steps.filter(({ allowedFailures }) => allowedFailures).map(({ name }) => name));
  const fatal = suspects.find(({ step }) => failed.has(step));
  if (withoutResult.some(({ step }) => !failed.has(step))) warnOfEarlyStart(flow, envelope, fatal !== undefined);
  return fatal;
}

/** Warns of what can differ for a parent that starts while some of its children are unfinished. */
function warnOfEarlyStart({ spec }: Job, { opts }: Envelope, willFail: boolean): void {
  if (!willFail)
    warn(
      'On Synod, a parent that continueParentOnFailure has started can complete before its other children, which go on. On Redis, completing it is an error.',
    );
  if (spec.uniqueForMs && !opts.parent && (willFail ? opts.removeOnFail : opts.removeOnComplete))
    warn(
      "On Synod, if a flow's root is removed before its children have ended, a new job with its jobId waits for them.",
    );
}

async function readRecord({ client }: Scope, context: Context, jobId: string, onError: OnError): Promise<Job> {
  const stop = new AbortController();
  context.whenAborted(() => stop.abort());
  try {
    return await client.get(jobId, { signal: stop.signal, loadResult: false });
  } catch (error) {
    if (hasCode(error, 'permissionDenied', 'unauthenticated')) onError(unreadableJobs());
    return giveBack(context);
  }
}

/** The job is not at fault, so it must not lose an attempt. */
function giveBack(context: Context): never {
  context.log(NOT_STARTED);
  return context.giveBack(OFFER_AGAIN_MS);
}
