import type { JobFilter, JobId, JobRecord, JobSpec } from '@synod/jobs';
import { readableItems } from './display-names.js';
import { itemLabel } from './item-labels.js';

/** One search remembers at most this many parents, and this many characters of their items. */
const MAX_REMEMBERED_PARENTS = 10_000;
const MAX_REMEMBERED_CHARACTERS = 4_000_000;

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
  let characters = 0;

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
    if (parents.has(parent)) return parents.get(parent);
    const read = readParent(parent);
    if (parents.size >= MAX_REMEMBERED_PARENTS || characters >= MAX_REMEMBERED_CHARACTERS) {
      parents.clear();
      characters = 0;
    }
    parents.set(parent, read);
    for (const item of read?.items ?? []) characters += item.length;
    return read;
  };
  const itemMatches = (part: Part): boolean => {
    const parent = parentOf(part);
    return parent !== undefined && matchesWithin(parent, part);
  };
  return { ...filter, itemMatches };
}
