// How people are told which child job is meant: by its address, followed by the values of the items on the way to it.
import type { ShownJob } from '@synod/contracts';
import { childName } from '@synod/jobs';
import type { JobId, JobRecord, JobSpec } from '@synod/jobs';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { itemLabel } from './item-labels.js';

type MaySee = (spec: JobSpec) => boolean;

/** The way from the outermost job of a run to one of its jobs. */
interface Place {
  /** The name by which requests address the job, such as `ID.each.2.load`. */
  readonly address: string;
  readonly items: readonly string[];
  /** Items come from the run's definition, parameters and results, so only a reader of the whole run gets them. */
  readonly showsItems: boolean;
}

/**
 * Returns the item of a step's child job in one short line. Returns undefined if the child has no item, or if the step's
 * payload is secret. No item has a masked secret, because a `forEach` that reads one fails.
 */
export function shownItem(parent: JobRecord, index: number): string | undefined {
  const items = readableItems(parent);
  const item = items[index];
  return item ? itemLabel(items, item) : undefined;
}

/** Returns the items of a step, or none if they are secret. */
export function readableItems({ spec, parts }: JobRecord): readonly string[] {
  const isSecret = spec.task.kind === 'handler' && spec.task.secretPayload === true;
  return spec.broadcast || isSecret ? [] : (parts?.items ?? []);
}

/** Formats a child job's name with the items on the way to it, as in `each.2.copy.1 (eu, customers)`. */
export function nameWithItems(name: string, items: readonly string[]): string {
  return items.length === 0 ? name : `${name} (${items.join(', ')})`;
}

/** Whether a caller gets the items of a workflow or an array. */
export async function showsItemsOf(job: JobRecord, findJob: FindJob, maySee: MaySee): Promise<boolean> {
  return (await placeOf(job, findJob, maySee))?.showsItems === true;
}

/** Returns the items on the way to a child job, outermost first, for a reader of the whole run. */
export async function itemsOnWayTo(job: JobRecord, findJob: FindJob): Promise<readonly string[]> {
  return (await placeOf(job, findJob, () => true))?.items ?? [];
}

/** Gives each child job its display name and its item. Other jobs, and those whose run is not kept, stay as they are. */
export async function withDisplayNames(
  jobs: readonly ShownJob[],
  findJob: FindJob,
  maySee: MaySee,
): Promise<ShownJob[]> {
  const named = [...jobs];
  const parentIds = new Set<JobId>(jobs.flatMap(({ part }) => part?.parent ?? []));
  // A parent's record may be large, so only one is held at a time.
  for (const parentId of parentIds) {
    const parent = await findJob(parentId);
    const around = parent && (await placeOf(parent, findJob, maySee));
    if (parent === undefined || around === undefined) continue;
    for (const [position, job] of jobs.entries()) {
      if (job.part?.parent !== parentId) continue;
      const { address, items } = placeWithin(around, parent, job.part);
      const item = items[around.items.length];
      named[position] = { displayName: nameWithItems(address, items), ...(item !== undefined && { item }), ...job };
    }
  }
  return named;
}

async function placeOf(job: JobRecord, findJob: FindJob, maySee: MaySee): Promise<Place | undefined> {
  if (job.part === undefined) return { address: job.jobId, items: [], showsItems: maySee(job.spec) };
  const parent = await findJob(job.part.parent);
  const around = parent && (await placeOf(parent, findJob, maySee));
  return parent && around && placeWithin(around, parent, job.part);
}

function placeWithin(
  { address, items, showsItems }: Place,
  parent: JobRecord,
  part: NonNullable<JobRecord['part']>,
): Place {
  const item = showsItems ? shownItem(parent, part.index) : undefined;
  return { address: `${address}.${childName(part)}`, items: item === undefined ? items : [...items, item], showsItems };
}
