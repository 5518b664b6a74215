// Checks the values that a worker names in a report or a journal write. A job's readers may download whatever it names,
// so a worker that only knows a hash must not be able to put it there.
import type { JobsState } from '../../model/jobs-state.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { namedValuesOf } from '../../model/storage/value-uses.js';
import { isStored, isUploadedBy } from './uploaders.js';
import type { AttemptReport } from '../../model/commands/commands.js';
import { valuesOfEnd } from '../../model/records/values/named-values.js';

/**
 * Says why the job's attempt may not name these values, or returns undefined if it may. The text continues a sentence
 * whose subject is what names them. It doesn't reveal whether the cluster has the value.
 */
export function problemOfValues(state: JobsState, job: JobEntry, values: readonly ValueRef[]): string | undefined {
  const { queue } = job.terms;
  const notUploaded = values.filter((value) => !isUploadedBy(state, value, { queue }));
  if (notUploaded.length === 0) return undefined;
  const named = new Set(namedValuesOf(job).map(({ sha256 }) => sha256));
  const foreign = notUploaded.find((value) => !named.has(value.sha256) || !isStored(state, value));
  if (foreign === undefined) return undefined;
  return `names the value ${foreign.sha256.slice(0, 12)}, which no attempt in the queue ${queue} has uploaded, or which has expired: upload it with UploadAttemptValue first`;
}

/** Returns the report, or a failure in its place if it names a value that the attempt may not name. */
export function withoutForeignValues(state: JobsState, job: JobEntry, report: AttemptReport): AttemptReport {
  const { end, restartPayloadRef } = report;
  if (end === undefined) return report;
  const named = restartPayloadRef ? [restartPayloadRef, ...valuesOfEnd(end)] : valuesOfEnd(end);
  const problem = named.length === 0 ? undefined : problemOfValues(state, job, named);
  if (problem === undefined) return report;
  const { exitCode, signal, stdoutTail, stderrTail } = end;
  const message = `its report ${problem}`;
  return { ...report, end: { outcome: 'failed', exitCode, signal, message, result: '', stdoutTail, stderrTail } };
}
