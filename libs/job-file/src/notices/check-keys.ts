import type { JobSpec } from '@synod/client';
import type { FilePlace } from '../read/file-place.js';
import type { JobFile } from '../read/job-file.js';
import { placeOfStep } from '../read/step-places.js';
import {
  idempotencyKeyFindings,
  jobKeyFindings,
  notificationKeyFindings,
  webhookKeyFindings,
  type Variables,
} from './key-findings.js';
import { placeOfOnFailure, placeOfScheduledJob, recordAsFound } from './record-findings.js';

/**
 * Records an error for each placeholder in a key or a secret. The file need not be valid. It must not be packed yet,
 * because the content of a `payloadFile` is data. With `hasOtherKey`, the file's idempotency key is not used.
 */
export function checkKeys(file: JobFile, hasOtherKey = false): void {
  for (const { place, spec } of file.notifications) recordAsFound(place, notificationKeyFindings(spec));
  for (const { place, spec } of file.schedules) {
    recordAsFound(place, webhookKeyFindings(spec.webhook));
    checkJob(spec.job, placeOfScheduledJob(place));
  }
  for (const [index, job] of file.jobs.entries()) {
    const place = file.places[index];
    if (place !== undefined) checkJob(job, place);
  }
  if (file.placeOfKey !== undefined && !hasOtherKey)
    recordAsFound(file.placeOfKey, idempotencyKeyFindings(file.idempotencyKey));
}

function checkJob(job: JobSpec, place: FilePlace, inherited: Variables = {}): void {
  recordAsFound(place, jobKeyFindings(job, inherited));
  if (job.onFailure === undefined && job.workflow === undefined) return;
  const { env, secretEnv = [] } = job.workflow ?? job.exec ?? {};
  const variables = { env: { ...inherited.env, ...env }, secretEnv: [...(inherited.secretEnv ?? []), ...secretEnv] };
  if (job.onFailure !== undefined) checkJob(job.onFailure, placeOfOnFailure(place), variables);
  for (const step of job.workflow?.steps ?? [])
    checkJob(step.job, placeOfStep(step) ?? place.called(`step ${step.name}`), variables);
}
