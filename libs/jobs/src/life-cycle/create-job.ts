import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import { ChildrenEntry } from '../model/storage/children-entry.js';
import { isParent } from '../model/records/jobs/is-parent.js';
import { JobEntry } from '../model/storage/job-entry.js';
import type { JobOrigin } from '../model/storage/job-origins.js';
import type { JobsState } from '../model/jobs-state.js';
import type { SharedSpec } from '../model/storage/shared-specs.js';
import { makeReady } from './make-ready.js';

/** Creates a job with the entry's next id and current time. The job cannot run until {@link beginJob} is called. */
export function createJob(state: JobsState, entry: EntryContext, shared: SharedSpec, origin: JobOrigin): JobEntry {
  const { slot, nextJobIndex: index } = entry;
  entry.nextJobIndex += 1;
  const job = new JobEntry(state.options.groupId, slot, index, shared, entry.timeMs, origin);
  if (isParent(job.spec)) job.parts = new ChildrenEntry(job.spec);
  entry.transitions?.note(job, 'begin');
  state.jobs.add(job);
  state.backlog.add(job);
  if (origin.part === undefined) state.bundles.retain(shared.spec);
  if (origin.part?.quiet) return job;
  const { firing, source } = origin;
  const { jobId } = job;
  if (firing !== undefined) emitJobEvent(entry, job, { type: 'jobSubmitted', jobId, firing });
  else if (source !== undefined) emitJobEvent(entry, job, { type: 'jobSubmitted', jobId, source });
  else emitJobEvent(entry, job, { type: 'jobSubmitted', jobId });
  return job;
}

/** Starts the life cycle of a new job. */
export function beginJob(state: JobsState, entry: EntryContext, job: JobEntry): void {
  makeReady(state, entry, job, 'begin');
}
