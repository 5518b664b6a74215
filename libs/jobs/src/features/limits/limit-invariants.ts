import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_LIMITS_PER_QUEUE } from '../../model/records/queues/limit.js';
import { KeyCounts } from '../../model/tables/queues/key-counts.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';

/** Checks that queues and named limits refer to each other, and that both count their running jobs by key (J11). */
export function checkLimits(state: JobsState): void {
  for (const queue of state.queues.entries()) {
    const at = () => queue.queue;
    checkCountsByKey(state, queue);
    assert(queue.limits.length <= MAX_LIMITS_PER_QUEUE, 'J11 a queue is in few limits', at);
    const isMember = queue.limits.every((it) => state.limits.find(it.name) === it && it.members.includes(queue));
    assert(isMember, 'J11 a queue is a member of its limits', at);
  }
  for (const limit of state.limits.all()) {
    const { name, members, queues } = limit;
    const isLinked = queues.every((queue, at) => {
      return members[at] === state.queues.find(queue) && members[at]?.limits.includes(limit);
    });
    assert(isLinked && members.length === queues.length, 'J11 the members of a limit are its queues', () => name);
    const running = members.reduce((sum, member) => sum + member.running, 0);
    assert(limit.running === running, 'J11 a limit counts the jobs of its queues', () => name);
    for (const [key] of members.flatMap((member) => member.runningKeys())) {
      const withKey = members.reduce((sum, member) => sum + member.runningWithKey(key), 0);
      assert(limit.runningWithKey(key) === withKey, 'J11 a limit counts the jobs of each key', () => `${name} ${key}`);
    }
    assert(limit.setup.bucket.units >= 0, 'J11 a rate is never exceeded', () => name);
    limit.rates.check();
  }
}

function checkCountsByKey({ jobs }: JobsState, queue: QueueEntry): void {
  const running = new KeyCounts();
  let readyWithoutKey = 0;
  for (const handle of queue.readyOrActive.ascending()) {
    const { state, terms } = jobs.store.peek(handle);
    if (terms.limitKey === undefined) readyWithoutKey += Number(state === 'ready');
    else if (state !== 'ready') running.add(terms.limitKey, 1);
  }
  const { withoutKey } = queue;
  const isCounted =
    withoutKey.ready === readyWithoutKey &&
    withoutKey.running === queue.running - running.total &&
    [...running.entries()].every(([key, count]) => queue.runningWithKey(key) === count);
  assert(isCounted, 'J11 a queue counts its jobs by key', () => queue.queue);
}
