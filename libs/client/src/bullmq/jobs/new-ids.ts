// Adding a job with a deduplication id starts with reads for that id. A bulk first asks which of its ids are new, with a
// few counts for all of them, and the jobs with those ids need no reads.
import type { JobSetFilter } from '../../index.js';
import { ignoring } from '../errors.js';
import { chunksOf } from '../lists.js';
import { keyOf } from '../names.js';
import type { Scope } from '../scope.js';
import { JOBS_PER_REQUEST } from './bulk.js';
import type { Addition } from './submit.js';
import { readQueueMarkId } from './throttle.js';

/** A range of ids is split only if it has this many ids for each job found. Otherwise a read for each id is cheaper. */
const MIN_IDS_PER_JOB = 8;

/** Returns the same additions, but those with a new deduplication id no longer read anything. */
export async function withoutReadsForNewIds(
  scope: Scope,
  additions: readonly Addition[],
): Promise<readonly Addition[]> {
  const candidates = withIdsOfTheirOwn(additions);
  if (candidates.size <= 1) return additions;
  const withoutTtl = await idsWithoutJobs(scope, 'throttle', [...candidates.keys()]);
  // The cluster itself drops a plain job whose id an unfinished job has. The other kinds depend on that job.
  const dependent = withoutTtl.filter((id) => candidates.get(id)?.submit);
  const free = await idsWithoutJobs(scope, 'dedup', dependent, { states: ['waiting', 'ready', 'assigned', 'running'] });
  const newIds = new Set([...withoutTtl.filter((id) => !candidates.get(id)?.submit), ...free]);
  const queueMarkId = free.length > 0 ? await readQueueMarkId(scope) : '';
  return additions.map((addition) => {
    const { deduplication } = addition;
    return deduplication && newIds.has(deduplication.id) ? deduplication.ifNew(queueMarkId) : addition;
  });
}

/** Returns the additions by their deduplication ids. An id that occurs twice is left out, because it doesn't stay new. */
function withIdsOfTheirOwn(additions: readonly Addition[]): Map<string, Addition> {
  const byId = new Map<string, Addition>();
  const seenIds = new Set<string>();
  for (const addition of additions) {
    const id = addition.deduplication?.id;
    if (id === undefined) continue;
    if (seenIds.has(id)) byId.delete(id);
    else byId.set(id, addition);
    seenIds.add(id);
  }
  return byId;
}

/** Returns ids for which the queue has no job with this kind of key. It may miss some of them. */
async function idsWithoutJobs(
  { client, queue }: Scope,
  kind: 'dedup' | 'throttle',
  ids: readonly string[],
  filter: JobSetFilter = {},
): Promise<string[]> {
  async function search(range: readonly string[]): Promise<readonly string[]> {
    const uniqueKeys = range.map((id) => keyOf(kind, id));
    // The reads for each id fail over to another coordinator and work with any version, but this count does neither.
    const counts = await client.bulk
      .count({ ...filter, queue, uniqueKeys })
      .catch(ignoring('unavailable', 'deadlineExceeded', 'failedPrecondition'));
    if (!counts || counts.partial) return [];
    if (counts.total === 0) return range;
    if (counts.total * MIN_IDS_PER_JOB > range.length) return [];
    const halves = [...chunksOf(range, Math.ceil(range.length / 2))];
    return (await Promise.all(halves.map(search))).flat();
  }

  const found: string[] = [];
  for (const chunk of chunksOf(ids, JOBS_PER_REQUEST)) found.push(...(await search(chunk)));
  return found;
}
