import type { JobFilter, JobRecord } from '@synod/jobs';
import { childGroupOf, isTraceLabel, needsAttention, scheduleIdOf, uniqueKeysOf } from '@synod/jobs';
import type { JobTerms } from '@synod/storage';

// The fields by which finished jobs can be searched. The search index stores a short hash of each field and value,
// called a term. Hashing keeps the index small even if every job has unique labels. But different values can have the
// same hash, so a search must check each job that it finds. Trace labels have no terms, because nearly every job would
// add an index row of its own.

const FIELDS = [
  'state',
  'queue',
  'schedule',
  'worker',
  'label',
  'partGroup',
  'keyLow',
  'keyHigh',
  'attention',
] as const;
const TERMS_PER_FIELD = 1_024;

/**
 * A unique key has two terms, `keyLow` and `keyHigh`, from different bits of its hash. Among a million keys, one term
 * alone would find a thousand other jobs, whose blocks would all be decoded. Both terms together find about one.
 */
function termOf(field: (typeof FIELDS)[number], value: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < value.length; at += 1) hash = Math.imul(hash ^ value.charCodeAt(at), 0x01000193);
  const bits = field === 'keyHigh' ? Math.imul(hash, 0x9e3779b1) >>> 22 : hash ^ (hash >>> 15);
  return FIELDS.indexOf(field) * TERMS_PER_FIELD + (bits & (TERMS_PER_FIELD - 1));
}

/**
 * Builds the search index for these jobs. It maps each term (a hash of a field and its value) to the indexes in
 * `records` of the jobs that have it.
 */
export function termsOf(records: readonly JobRecord[]): ReadonlyMap<number, readonly number[]> {
  const terms = new Map<number, number[]>();
  for (const [number, record] of records.entries()) {
    const { state, spec, firing, attempts, part, journal } = record;
    const add = (field: (typeof FIELDS)[number], value: string): void => {
      const term = termOf(field, value);
      const numbers = terms.get(term);
      if (numbers === undefined) terms.set(term, [number]);
      else if (numbers.at(-1) !== number) numbers.push(number);
    };
    add('state', state);
    add('queue', spec.queue);
    if ((journal ?? record.overtakenBy) !== undefined && needsAttention(record)) add('attention', '');
    if (part !== undefined) add('partGroup', `${part.parent} ${childGroupOf(part.index)}`);
    const scheduleId = scheduleIdOf({ firing, part });
    if (scheduleId !== undefined) add('schedule', scheduleId);
    for (const { workerId } of attempts) add('worker', workerId);
    for (const label in spec.labels) if (!isTraceLabel(label)) add('label', labelText(label, spec.labels[label]));
    if (spec.uniqueKey !== undefined) {
      add('keyLow', spec.uniqueKey);
      add('keyHigh', spec.uniqueKey);
    }
  }
  return terms;
}

/**
 * Converts a filter to lists of index terms. A matching job has at least one term from each list. Returns no lists if
 * the filter uses no indexed field. `hasKeyTerms` says whether all stored jobs have the terms of their unique keys.
 */
export function termsOfFilter(filter: JobFilter, hasKeyTerms: boolean): JobTerms {
  const { states, queue, schedule = '', worker = '', labels = {}, parent, partGroup } = filter;
  const keys = uniqueKeysOf(filter);
  const terms: number[][] = [];
  if (filter.needsAttention) terms.push([termOf('attention', '')]);
  if (keys !== undefined && hasKeyTerms) {
    for (const field of ['keyLow', 'keyHigh'] as const) terms.push([...new Set(keys.map((key) => termOf(field, key)))]);
  }
  for (const [name, value] of Object.entries(labels)) {
    if (!isTraceLabel(name)) terms.push([termOf('label', labelText(name, value))]);
  }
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
