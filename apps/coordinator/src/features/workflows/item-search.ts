import type { JobFilter, JobId, JobRecord, JobSpec } from '@synod/jobs';
import { readableItems } from './display-names.js';
import { itemLabel } from './item-labels.js';

/** The most parents that one search remembers. Their lists of items may be large. */
const MAX_REMEMBERED_PARENTS = 32;

type Part = NonNullable<JobRecord['part']>;

interface SearchedParent {
  readonly items: readonly string[];
  /** Whether an item on the way to the parent contains the text. */
  readonly isMatch: boolean;
}

/**
 * Returns a filter whose `text` also finds child jobs by the items on the way to them, and by those items' labels. Only
 * the items that the caller would be shown are searched. Use it for one search.
 */
export function matchingItems(
  filter: JobFilter,
  findParent: (jobId: JobId) => JobRecord | undefined,
  maySee: (spec: JobSpec) => boolean,
): JobFilter {
  const { text } = filter;
  if (text === undefined) return filter;
  const contains = (value: string): boolean => value.toLowerCase().includes(text);
  const parents = new Map<JobId, SearchedParent | undefined>();

  const matchesWithin = ({ items, isMatch }: SearchedParent, { index }: Part): boolean => {
    const item = items[index];
    return isMatch || (item !== undefined && (contains(item) || contains(itemLabel(items, item))));
  };
  /** Returns undefined unless the caller may see the whole run. */
  const readParent = (jobId: JobId): SearchedParent | undefined => {
    const job = findParent(jobId);
    if (job === undefined) return undefined;
    if (job.part === undefined) return maySee(job.spec) ? { items: readableItems(job), isMatch: false } : undefined;
    const outer = parentOf(job.part);
    return outer && { items: readableItems(job), isMatch: matchesWithin(outer, job.part) };
  };
  const parentOf = ({ parent }: Part): SearchedParent | undefined => {
    if (!parents.has(parent)) {
      if (parents.size >= MAX_REMEMBERED_PARENTS) parents.clear();
      parents.set(parent, readParent(parent));
    }
    return parents.get(parent);
  };
  const itemMatches = (part: Part): boolean => {
    const parent = parentOf(part);
    return parent !== undefined && matchesWithin(parent, part);
  };
  return { ...filter, itemMatches };
}
