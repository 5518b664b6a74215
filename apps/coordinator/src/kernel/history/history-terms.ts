import type { JobFilter, JobRecord } from '@synod/jobs';
import { childGroupOf, scheduleIdOf } from '@synod/jobs';
import type { JobTerms } from '@synod/storage';

// The fields by which finished jobs can be searched. The search index stores a short hash of each field and value,
// called a term. Hashing keeps the index small even if every job has unique labels. But different values can have the
// same hash, so a search must check each job that it finds.

const FIELDS = ['state', 'queue', 'schedule', 'worker', 'label', 'partGroup'] as const;
const TERMS_PER_FIELD = 1_024;

function termOf(field: (typeof FIELDS)[number], value: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < value.length; at += 1) hash = Math.imul(hash ^ value.charCodeAt(at), 0x01000193);
  return FIELDS.indexOf(field) * TERMS_PER_FIELD + ((hash ^ (hash >>> 15)) & (TERMS_PER_FIELD - 1));
}

/**
 * Builds the search index for these jobs. It maps each term (a hash of a field and its value) to the indexes in
 * `records` of the jobs that have it.
 */
export function termsOf(records: readonly JobRecord[]): ReadonlyMap<number, readonly number[]> {
  const terms = new Map<number, number[]>();
  for (const [number, { state, spec, firing, attempts, part }] of records.entries()) {
    const add = (field: (typeof FIELDS)[number], value: string): void => {
      const term = termOf(field, value);
      const numbers = terms.get(term);
      if (numbers === undefined) terms.set(term, [number]);
      else if (numbers.at(-1) !== number) numbers.push(number);
    };
    add('state', state);
    add('queue', spec.queue);
    if (part !== undefined) add('partGroup', `${part.parent} ${childGroupOf(part.index)}`);
    const scheduleId = scheduleIdOf({ firing, part });
    if (scheduleId !== undefined) add('schedule', scheduleId);
    for (const { workerId } of attempts) add('worker', workerId);
    for (const label in spec.labels) add('label', labelText(label, spec.labels[label]));
  }
  return terms;
}

/**
 * Converts a filter to lists of index terms. A matching job has at least one term from each list. Returns no lists if
 * the filter uses no indexed field.
 */
export function termsOfFilter(filter: JobFilter): JobTerms {
  const { states, queue, schedule = '', worker = '', labels = {}, parent, partGroup } = filter;
  const terms = Object.entries(labels).map(([name, value]) => [termOf('label', labelText(name, value))]);
  if (partGroup !== undefined) terms.push([termOf('partGroup', `${parent} ${partGroup}`)]);
  if (schedule !== '') terms.push([termOf('schedule', schedule)]);
  if (worker !== '') terms.push([termOf('worker', worker)]);
  if (queue !== '') terms.push([termOf('queue', queue)]);
  if (states.length > 0) terms.push(states.map((state) => termOf('state', state)));
  return terms;
}

function labelText(name: string, value = ''): string {
  return `${name}=${value}`;
}
