// Deliberate bugs in weights, turns, caps on priority and rates per key.
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const order = (file) => `libs/scheduling/src/order/${file}`;
const queues = (file) => `libs/jobs/src/model/tables/queues/${file}`;

const ORDER = {
  dies: [tests('libs/scheduling', 'order.full.spec')],
  quiet: [testsNamed('libs/scheduling', 'get everything while they are alone', 'order.full.spec')],
};
const RATES = {
  dies: [tests('libs/jobs', 'key-rates.spec', 'key-rates.full.spec')],
  quiet: [testsNamed('libs/jobs', 'limit jobs without a key', 'key-rates.spec')],
};
const REINDEX = {
  dies: [tests('libs/jobs', 'sweeps.spec')],
  quiet: [testsNamed('libs/jobs', 'apply at once', 'sweeps.spec')],
};
const KEYED_ITEMS = {
  dies: [tests('libs/jobs', 'limit-key-from.spec')],
  quiet: [testsNamed('libs/jobs', 'with all of its digits', 'limit-key-from.spec')],
};

export const FAIR_SHARE_MUTANTS = [
  mutant({
    id: 'p22-weight-ignored',
    title: 'all queues get equal shares',
    quietBecause: 'no weights differ',
    edits: [edit(order('queue-merge.ts'), 'this.size, usage.weight)', 'this.size)')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-share-omits-proposals',
    title: 'a queue’s share leaves out its assignments in flight',
    quietBecause: 'only one queue has jobs',
    edits: [edit(order('queue-merge.ts'), ' + this.reservations.ofQueue(queue)', '')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-share-omits-resources',
    title: 'a queue’s share leaves out its resources',
    quietBecause: 'no job reserves resources',
    edits: [edit(order('shares.ts'), 'if (offered > 0)', 'if (offered < 0)')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-same-queue-wins-ties',
    title: 'the same queue wins every tie',
    quietBecause: 'only one queue has jobs',
    edits: [edit(queues('queue-table.ts'), 'entry.lastServed = this.nextServed();', '')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-shares-without-weights',
    title: 'queues are ordered by share although none has a weight',
    quietBecause: 'only one queue has jobs',
    edits: [edit(order('queue-merge.ts'), 'sharing.isWeighted ? isFirstByShare', 'sharing.isInUse ? isFirstByShare')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-priority-not-capped',
    title: 'a priority above the queue’s cap counts in full',
    quietBecause: 'no queue caps priorities',
    edits: [edit(order('queue-merge.ts'), 'Math.min(job.priority, usage.maxPriority)', 'job.priority')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-key-keeps-its-turn',
    title: 'a key stays first in the rotation after an assignment',
    quietBecause: 'no queue is fair',
    edits: [edit(queues('queue-table.ts'), 'entry.turns?.served(job);', '')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-key-takes-whole-plan',
    title: 'one key gets all the assignments of a plan',
    quietBecause: 'no queue is fair',
    edits: [edit(order('turn-merge.ts'), 'this.servedAtByTurn.set(cursor.turn, this.servedCount);', '')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-idle-key-keeps-its-place',
    title: 'an idle key stays in the rotation',
    quietBecause: 'no queue is fair',
    edits: [edit(queues('key-turns.ts'), 'if (key.lanes.length === 0) this.keys.delete(name);', '')],
    ...ORDER,
  }),
  mutant({
    id: 'p22-key-rate-not-charged',
    title: 'an assignment takes no token from its key',
    quietBecause: 'no job has a key',
    edits: [edit(queues('setup-table.ts'), 'if (limitKey !== undefined) rates?.take(limitKey, timeMs);', '')],
    ...RATES,
  }),
  mutant({
    id: 'p22-key-token-wakes-nothing',
    title: 'jobs stay blocked after their key has gained a token',
    quietBecause: 'no key uses up its tokens',
    edits: [edit('libs/jobs/src/state-machine/fire-timers.ts', 'settleKey(state, entry, limiter, bucket.key);', '')],
    ...RATES,
  }),
  mutant({
    id: 'p22-key-rate-change-refills',
    title: 'changing the rate per key refills all buckets',
    quietBecause: 'rates are set once',
    edits: [
      edit(
        queues('key-rates.ts'),
        'rebased(before, rate, refilled(before, bucket.level, timeMs))',
        'fullBucket(rate, timeMs)',
      ),
    ],
    ...RATES,
  }),
  mutant({
    id: 'p22-key-buckets-lost-at-restart',
    title: 'a restored state gives every key a full bucket',
    quietBecause: 'no coordinator restarts',
    edits: [edit('libs/jobs/src/checkpoints/restore-state.ts', 'this.keyBuckets.push(bucket);', '')],
    ...RATES,
  }),
  mutant({
    id: 'p22-start-while-reindexing',
    title: 'a queue starts jobs before it has counted the running jobs of their keys',
    quietBecause: 'all jobs fit into one slice',
    edits: [
      edit(
        queues('queue-entry.ts'),
        "if (this.unindexed !== undefined) return { room: 0, block: 'queueReindexing' };",
        '',
      ),
    ],
    ...REINDEX,
  }),
  mutant({
    id: 'p22-reindexing-forgotten-at-restart',
    title: 'a restored queue forgets the jobs that it has yet to index',
    quietBecause: 'all jobs fit into one slice',
    edits: [edit('libs/jobs/src/checkpoints/restore-state.ts', 'entry.unindexed = leftToSweep;', '')],
    ...REINDEX,
  }),
  mutant({
    id: 'p22-item-runs-without-its-key',
    title: 'an item that lacks its key runs without one',
    quietBecause: 'every item has a key',
    edits: [
      edit(
        'libs/jobs/src/features/workflows/create-children.ts',
        'failJob(state, entry, job, key.problem);',
        'beginJob(state, entry, job);',
      ),
    ],
    ...KEYED_ITEMS,
  }),
  mutant({
    id: 'p22-resumed-item-exceeds-max-running',
    title: 'an item whose key is resumed starts although its step is full',
    quietBecause: 'no key is paused',
    edits: [
      edit(
        'libs/jobs/src/features/jobs/assign-jobs.ts',
        "if (blockOnFullStep(state, entry, job)) return 'jobChanged';",
        '',
      ),
    ],
    ...KEYED_ITEMS,
  }),
  mutant({
    id: 'p22-paused-items-take-places',
    title: 'the items of a paused key take the places of their step',
    quietBecause: 'no key is paused',
    edits: [
      edit(
        'libs/jobs/src/features/workflows/keyed-item-order.ts',
        'if (!isPaused(limitKey)) yield item;',
        'yield item;',
      ),
    ],
    ...KEYED_ITEMS,
  }),
];
