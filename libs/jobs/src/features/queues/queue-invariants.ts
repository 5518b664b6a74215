import { assert } from '@synod/base';
import { REVISIONS_RISE_LEVEL } from '../../model/records/feature-levels.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import { isAssignedFirst } from '../../model/storage/ordered-jobs.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import { isReadyOrActive, stateInQueue } from '../../model/tables/queues/queue-entry.js';
import { sweepKey } from '../../model/records/jobs/sweep.js';

interface Counted {
  readonly queue: string;
  readonly counts: Partial<Record<JobEntry['state'], number>>;
  /**
   * The queue's jobs, grouped by `limitKey`. The queue limits how many jobs of each group run at once. `active` counts
   * the jobs that have a worker. `open` lists the ready jobs that may be assigned. `parked` lists the ready jobs that
   * must wait because of the limit.
   */
  readonly keys: Map<string, { active: number; open: JobEntry[]; parked: JobEntry[] }>;
}

/**
 * Checks that each queue's stored job counts match its actual jobs (invariant J11). Also checks `maxRunningPerKey`, the
 * limit on running jobs with the same `limitKey`. If that limit leaves room for N more jobs, only the first N ready
 * jobs with that `limitKey` may be assignable.
 */
export function checkQueues(state: JobsState): void {
  const counted = countAll(state);
  for (const { queue, counts, keys } of counted.values()) {
    const entry = state.queues.find(queue);
    assert(entry !== undefined, 'J11 a queue with jobs is known', () => queue);
    for (const [jobState, count] of Object.entries(entry.counts)) {
      assert((counts[jobState as JobEntry['state']] ?? 0) === count, 'J11 jobs are counted by queue', () => queue);
    }
    checkKeys(entry, keys);
  }
  for (const entry of state.queues.entries()) {
    const sweep = state.sweeps.get(sweepKey({ action: 'reindex', name: entry.queue }));
    assert(sweep?.remaining === entry.unindexed, 'J6 a sweep will index the jobs that are left', () => entry.queue);
    const expectedSize = entry.counts.ready + entry.running;
    assert(entry.readyOrActive.size === expectedSize, 'J6 a queue lists no other jobs', () => entry.queue);
    const isNeeded =
      counted.has(entry.queue) || entry.setup !== undefined || entry.limits.length > 0 || sweep !== undefined;
    assert(isNeeded, 'J11 an empty queue is none', () => entry.queue);
    const setup = entry.setup;
    entry.rates?.check();
    entry.turns?.check(entry.counts.ready - countWithheld(state, entry));
    assert(entry.isFair === (entry.turns !== undefined), 'J6 keys take turns in a fair queue', () => entry.queue);
    assert(
      entry.groupsKeys === (entry.keys !== undefined),
      'J11 keys are grouped while there is a limit',
      () => entry.queue,
    );
    const isWithin = setup === undefined || setup.bucket.units >= 0;
    assert(isWithin, 'J11 a rate is never exceeded', () => entry.queue);
    const isGivenOut = state.featureLevel < REVISIONS_RISE_LEVEL || (setup?.revision ?? 0) <= state.lastOrder;
    assert(isGivenOut, 'a revision was given out', () => entry.queue);
  }
}

/** Counts the queue's ready jobs that the planner is not offered, because they are parked or not indexed yet. */
export function countWithheld({ jobs }: JobsState, entry: QueueEntry): number {
  let count = entry.keys?.parked ?? 0;
  if (entry.unindexed === undefined) return count;
  for (const handle of entry.readyOrActive.ascending()) {
    const job = jobs.store.peek(handle);
    if (job.state === 'ready' && !entry.isIndexed(job)) count += 1;
  }
  return count;
}

function countAll(state: JobsState): Map<string, Counted> {
  const all = new Map<string, Counted>();
  for (const job of state.jobs.values()) {
    const { queue, limitKey } = job.spec;
    let counted = all.get(queue);
    if (counted === undefined) all.set(queue, (counted = { queue, counts: {}, keys: new Map() }));
    const inQueue = stateInQueue(job, job.state);
    counted.counts[inQueue] = (counted.counts[inQueue] ?? 0) + 1;
    const entry = state.queues.find(queue);
    assert(
      entry?.readyOrActive.has(job.handle) === isReadyOrActive(inQueue),
      'J6 a queue lists its ready and active jobs',
      () => job.jobId,
    );
    if (!entry.isIndexed(job)) continue;
    const isParked = state.queues.isParked(job);
    assert(!isParked || job.state === 'ready', 'J11 only ready jobs are parked', () => job.jobId);
    const isActive = inQueue === 'assigned' || inQueue === 'running';
    if (limitKey === undefined || !(isActive || job.state === 'ready')) {
      assert(!isParked, 'J11 a job without a key waits for no other', () => job.jobId);
      continue;
    }
    let key = counted.keys.get(limitKey);
    if (key === undefined) counted.keys.set(limitKey, (key = { active: 0, open: [], parked: [] }));
    if (isActive) key.active += 1;
    else (isParked ? key.parked : key.open).push(job);
  }
  return all;
}

function checkKeys({ keys, queue }: QueueEntry, counted: Counted['keys']): void {
  if (keys === undefined) {
    for (const { parked } of counted.values()) assert(parked.length === 0, 'J11 no limit parks no job', () => queue);
    return;
  }
  const groups = new Map(keys.groups());
  assert(groups.size === counted.size, 'J11 the groups are those of the jobs', () => queue);
  let waiting = 0;
  let blocked = 0;
  for (const [key, { active, open, parked }] of counted) {
    const at = () => `${queue} ${key}`;
    const group = groups.get(key);
    assert(group?.active === active && group.open.size === open.length, 'J11 limits are held by attempts', at);
    assert(group.parked.size === parked.length, 'J11 parked jobs are counted', at);
    const knowsClasses = [...open, ...parked].every((job) => keys.classes.of(job.handle) === job.classKey);
    assert(knowsClasses, 'J11 a group knows the classes of its jobs', at);
    const room = keys.room(key, active);
    assert(open.length <= room, 'J11 no more jobs of a key are open than may start', at);
    assert(parked.length === 0 || open.length === room, 'J11 a job of a key is parked only when it must be', at);
    for (const waits of parked) {
      assert(
        open.every((job) => isAssignedFirst(job, waits)),
        'J11 the first jobs of a key are open',
        at,
      );
    }
    waiting += parked.length;
    blocked += room === 0 ? parked.length : 0;
  }
  assert(waiting === keys.parked, 'J11 parked jobs are counted', () => queue);
  assert(blocked === keys.blocked, 'J11 the jobs of keys without room are counted', () => queue);
}
