import type { WorkerOptions } from 'bullmq';
import type { Job } from '../../index.js';
import { hasCode, warn } from '../errors.js';
import { decode } from '../jobs/envelope.js';
import { hasStalled, jobJson, newJobJson } from '../jobs/json.js';
import { NOT_STARTED } from '../jobs/log-lines.js';
import type { Scope } from '../scope.js';
import { ActiveJob, type Context } from './active-job.js';

const READ_AGAIN_MS = 5_000;
/** A record keeps only 16 attempts, so progress that is in none of these last ones is reported again. */
const RECENT_ATTEMPTS = 12;

/** Describes an assigned job to BullMQ. A first attempt needs no request for that. */
export async function prepareJob(
  scope: Scope,
  context: Context,
  { name, maxStalledCount = 1 }: WorkerOptions,
): Promise<ActiveJob> {
  const envelope = decode(context.payload);
  const record = context.attempt > 1 ? await readRecord(scope, context) : undefined;
  const json = record
    ? jobJson(record, envelope)
    : newJobJson(envelope, context.jobId, context.spec.priority, context.nominalMs);
  if (!record) {
    json.attemptsMade = context.failures ?? 0;
    json.attemptsStarted = context.attempt;
  }
  json.processedOn = Date.now();
  if (name) json.processedBy = name;
  if (
    json.progress !== 0 &&
    record?.attempts.slice(-RECENT_ATTEMPTS).every(({ progressValue }) => progressValue === undefined)
  ) {
    context.progress(0, '', json.progress);
  }

  // BullMQ fails a job that has a deferred failure without calling its processor.
  const earlier = record?.attempts.filter(({ attempt }) => attempt < context.attempt) ?? [];
  const stallsSinceRetry = earlier.some(
    (attempt) => hasStalled(attempt) && attempt.assignedAtMs >= (record?.retriedAtMs ?? 0),
  );
  if (stallsSinceRetry && json.stalledCounter > maxStalledCount && !envelope.repeatJobKey) {
    json.deferredFailure = 'job stalled more than allowable limit';
  }
  const failed = envelope.children?.find(
    ({ step, onFailure }) => onFailure === 'failParent' && !(step in context.resultTexts),
  );
  if (failed) json.deferredFailure = `child ${failed.key} failed`;
  return new ActiveJob(context, envelope, json, earlier);
}

async function readRecord({ client }: Scope, { jobId, signal, log, snooze }: Context): Promise<Job | undefined> {
  try {
    return await client.get(jobId, { signal, loadResult: false });
  } catch (error) {
    if (hasCode(error, 'permissionDenied', 'unauthenticated')) {
      warn(
        "This process can't read jobs, so maxStalledCount has no effect, and a processor doesn't see the progress and errors of earlier attempts. " +
          'Give useSynod() a token with the role submitter besides its workerToken.',
      );
      return undefined;
    }
    // The job is not at fault, so it must not lose an attempt.
    log(NOT_STARTED);
    return snooze(READ_AGAIN_MS);
  }
}
