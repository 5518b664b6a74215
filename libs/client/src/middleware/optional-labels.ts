import { LABEL_VALUE_MAX_CHARACTERS, LABELS_MAX, messageBytes, ON_FAILURE_LABELS_MAX } from '@synod/wire';
import { specsToWire } from '../convert/spec.js';
import type { JobSpec } from '../types.js';
import { isUnset } from '../values/plain.js';
import { warnOnce } from '../warnings.js';

type Label = readonly [name: string, value: string];

/** A submission may have 4 MiB. A coordinator measures that in its own encoding, so this estimate keeps a margin. */
const MAX_SUBMISSION_BYTES = 3.5 * 1024 * 1024;

/** Returns the jobs with those of the labels that they don't have yet, and that they have room for. */
export function withOptionalLabels(jobs: JobSpec[], labels: Readonly<Record<string, string | undefined>>): JobSpec[] {
  const valid: Label[] = [];
  for (const [name, given] of Object.entries(labels)) {
    if (isUnset(given)) continue;
    const value = String(given);
    if (value.length <= LABEL_VALUE_MAX_CHARACTERS && !/\p{Cc}/u.test(value)) valid.push([name, value]);
    else warnOfDropped(name, `its value must be at most ${LABEL_VALUE_MAX_CHARACTERS} printable characters`);
  }
  if (valid.length === 0) return jobs;
  const labelled = jobs.map((job) => withLabels(job, valid, LABELS_MAX));
  if (jobs.length === 1 || sizeOf(labelled) <= MAX_SUBMISSION_BYTES) return labelled;
  for (const [name] of valid) warnOfDropped(name, 'the submission is too large: submit fewer jobs at once');
  return jobs;
}

function withLabels(job: JobSpec, added: readonly Label[], maxLabels: number): JobSpec {
  const labels = { ...job.labels };
  const steps = job.workflow?.steps ?? [];
  const mostInSteps = steps.reduce((most, step) => Math.max(most, Object.keys(step.job.labels ?? {}).length), 0);
  for (const [name, value] of added) {
    if (!isUnset(labels[name])) continue;
    if (Object.keys(labels).length + mostInSteps < maxLabels) labels[name] = value;
    else warnOfDropped(name, `a job has at most ${maxLabels} labels`);
  }
  const onFailure = job.onFailure && { onFailure: withLabels(job.onFailure, added, ON_FAILURE_LABELS_MAX) };
  return Object.assign({}, job, { labels }, onFailure);
}

function sizeOf(jobs: readonly JobSpec[]): number {
  return messageBytes('SubmitJobsRequest', { specs: specsToWire(jobs) });
}

function warnOfDropped(name: string, reason: string): void {
  warnOnce('SYNOD_LABEL_DROPPED', `${name} ${reason}`, `The label ${name} was left out, because ${reason}.`);
}
