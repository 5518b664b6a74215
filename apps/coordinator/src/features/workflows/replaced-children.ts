// A retry gives each step that runs again a new job. The earlier job can still be read by its id.
import { childName } from '@synod/jobs';
import type { ChildPlace, JobRecord } from '@synod/jobs';
import { isFinal } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { isChildName } from './change-children.js';

/** The way from the outermost job of a run to one of its child jobs. */
interface Lineage {
  /** Undefined if the record of a job on the way is gone. */
  readonly outermost: JobRecord | undefined;
  /** The places from the outermost job's child downwards. */
  readonly places: readonly ChildPlace[];
}

export async function lineageOf(findJob: FindJob, place: ChildPlace): Promise<Lineage> {
  const parent = await findJob(place.parent);
  if (parent?.part === undefined) return { outermost: parent, places: [place] };
  const { outermost, places } = await lineageOf(findJob, parent.part);
  return { outermost, places: [...places, place] };
}

/**
 * If a retry has replaced this child job, returns the name of what took its place, such as `ID.each.2.load`. For an item
 * that no longer exists, that is the name of its step.
 */
export async function replacementOf(findJob: FindJob, job: JobRecord): Promise<string | undefined> {
  if (job.part === undefined || !isFinal(job)) return undefined;
  const { outermost, places } = await lineageOf(findJob, job.part);
  if (outermost?.retriedAtMs === undefined) return undefined;
  const words = [outermost.jobId, ...places.map(childName)];
  for (let length = words.length; length > 1; length -= 1) {
    const name = words.slice(0, length).join('.');
    const current = await findJob(name);
    if (current !== undefined) return length === words.length && isSameRun(current, job) ? undefined : name;
  }
  return undefined;
}

/** A child without a record of its own has only a name for an id, so its state is all that can be compared. */
function isSameRun(current: JobRecord, job: JobRecord): boolean {
  if (!isChildName(current.jobId)) return current.jobId === job.jobId;
  return current.state === job.state && 'skipped' in current === 'skipped' in job;
}
