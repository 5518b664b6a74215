// Deliberate bugs in the limits that several queues share.
import { edit, mutant } from '../mutant.mjs';
import { NAMED_LIMIT_FUZZER, NAMED_LIMITS, tests, testsNamed } from '../places.mjs';

const queues = (file) => `libs/jobs/src/model/tables/queues/${file}`;
const HANDLERS = 'libs/jobs/src/features/limits/handlers.ts';
const CHECK_CALLER = 'libs/jobs/src/features/access/check-caller.ts';

const SIMULATED = [NAMED_LIMITS];
const FUZZED = [NAMED_LIMIT_FUZZER];
const ACCESS_TESTS = [tests('libs/jobs', 'features/access/access.spec')];
const PLANNER_TESTS = [tests('libs/scheduling', 'named-limits.spec')];

function limitMutant(name, title, dies, ...edits) {
  return mutant({
    id: `p22-${name}`,
    title,
    quietBecause: 'no queue is in a named limit',
    edits,
    dies,
    quiet: [testsNamed('libs/jobs', 'limit jobs without a key', 'key-rates.spec')],
  });
}

export const NAMED_LIMIT_MUTANTS = [
  limitMutant(
    'named-limit-count-ignored',
    "a named limit's maxRunning is ignored",
    SIMULATED,
    edit(queues('limit-entry.ts'), 'Math.min(freePlaces(this), freeTokens(this, timeMs))', 'freeTokens(this, timeMs)'),
  ),
  limitMutant(
    'named-limit-counts-per-queue',
    "a key's places in a named limit are counted in each queue by itself",
    SIMULATED,
    edit(
      queues('limit-entry.ts'),
      'roomOfKey(this, key, this.runningWithKey(key))',
      'roomOfKey(this, key, Math.max(0, ...this.members.map((member) => member.runningWithKey(key))))',
    ),
  ),
  limitMutant(
    'only-first-limit-counts',
    'a key needs room only in the first named limit of its queue',
    SIMULATED,
    edit(
      queues('key-groups.ts'),
      'for (const limit of this.queue.limits)',
      'for (const limit of this.queue.limits.slice(0, 1))',
    ),
    edit('libs/scheduling/src/named-limits.ts', 'if (limitKey === undefined) return true;', 'return true;'),
  ),
  limitMutant(
    'joining-jobs-not-counted',
    'the running jobs of a queue that joins a named limit are not counted',
    FUZZED,
    edit(queues('limit-table.ts'), 'countMember(limit, member, 1);', ''),
  ),
  limitMutant(
    'leaving-jobs-still-counted',
    'the running jobs of a queue that leaves a named limit keep their places forever',
    SIMULATED,
    edit(queues('limit-table.ts'), 'countMember(limit, member, -1);', ''),
  ),
  limitMutant(
    'join-settles-no-other-queue',
    'the other queues of a named limit offer the same jobs after a queue has joined or left',
    FUZZED,
    edit(
      queues('limit-table.ts'),
      'for (const member of staying) for (const key of keys) member.keys?.settle(key);',
      '',
    ),
  ),
  limitMutant(
    'start-settles-no-other-queue',
    "the other queues keep offering a key's jobs after its last place is taken",
    FUZZED,
    edit(
      queues('queue-entry.ts'),
      'if (limitKey === undefined) return;',
      'if (limitKey === undefined || runningChange > 0) return;',
    ),
  ),
  limitMutant(
    'end-settles-no-other-queue',
    'a place that becomes free is offered only to the jobs of the same queue',
    SIMULATED,
    edit(
      queues('queue-entry.ts'),
      'if (limitKey === undefined) return;',
      'if (limitKey === undefined || runningChange < 0) return;',
    ),
  ),
  limitMutant(
    'only-indexed-jobs-counted',
    'a named limit misses the end of a job while its queue is re-indexed',
    FUZZED,
    edit(
      queues('queue-entry.ts'),
      'runningChange === 0 ? NO_LIMITS',
      'runningChange === 0 || !this.isIndexed(job) ? NO_LIMITS',
    ),
  ),
  limitMutant(
    'named-limit-not-reindexed',
    'a new limit per key applies to a ready job only when its key next changes',
    FUZZED,
    edit(HANDLERS, 'changesAllKeys || !stays', '!stays'),
  ),
  limitMutant(
    'named-rates-not-charged',
    'an assignment takes no token from the named limits of its queue',
    SIMULATED,
    edit(
      queues('queue-table.ts'),
      'for (const limit of entry.limits) this.setups.charge(limit, limitKey, timeMs);',
      '',
    ),
  ),
  limitMutant(
    'named-key-rate-not-charged',
    "an assignment takes no token from its key's rate in a named limit",
    SIMULATED,
    edit(
      queues('queue-table.ts'),
      'this.setups.charge(limit, limitKey, timeMs)',
      'this.setups.charge(limit, undefined, timeMs)',
    ),
  ),
  limitMutant(
    'named-pause-ignored',
    'the jobs of a paused named limit are assigned',
    SIMULATED,
    edit(queues('queue-entry.ts'), 'if (limit.setup.isPaused) return', 'if (false) return'),
    edit(queues('limit-entry.ts'), 'this.setup.isPaused ? 0 :', ''),
  ),
  limitMutant(
    'named-pause-shortened',
    'a shorter timed pause of a named limit replaces a longer one',
    SIMULATED,
    edit(HANDLERS, 'entry.timeMs + forMs > (setup.timedPause?.untilMs ?? 0)', 'forMs > 0'),
  ),
  limitMutant(
    'key-paused-in-one-queue',
    "a change of a key reaches only the first of a named limit's queues",
    SIMULATED,
    edit(
      'libs/jobs/src/features/queues/settle-key.ts',
      'for (const queue of limiter.members)',
      'for (const queue of limiter.members.slice(0, 1))',
    ),
  ),
  limitMutant(
    'paused-queue-stops-limit',
    'a paused queue stops the other queues of its named limit',
    SIMULATED,
    edit(
      queues('limit-entry.ts'),
      'this.setup.isPaused ? 0',
      'this.setup.isPaused || this.members.some(({ setup }) => setup?.timedPause) ? 0',
    ),
  ),
  limitMutant(
    'workerless-job-holds-a-place',
    "a waiting job in a named limit's last queue holds a place of its key, even if it has no worker",
    SIMULATED,
    edit(
      'libs/scheduling/src/named-limits.ts',
      'limit.roomOfKey(limitKey) > reservations',
      'limit.roomOfKey(limitKey) - (queue === limit.queues.at(-1) ? 0 : Math.sign(limit.members.at(-1).keys?.loadOf(limitKey)?.ready ?? 0)) > reservations',
    ),
  ),
  limitMutant(
    'named-limits-lost-at-restart',
    'a restored state does not link the named limits to their queues',
    FUZZED,
    edit('libs/jobs/src/checkpoints/restore-state.ts', 'state.limits.finishRestore();', ''),
  ),
  limitMutant(
    'plan-forgets-other-queues',
    "the planner gives a key's last place in a named limit to a job of each queue",
    PLANNER_TESTS,
    edit(
      'libs/scheduling/src/named-limits.ts',
      'reservations.ofKey(limitKey, limit.queues)',
      'reservations.ofKey(limitKey, [queue])',
    ),
  ),
  limitMutant(
    'refill-misses-job-behind-full-key',
    'a refill passes an urgent job that has arrived behind a job whose key has no place left',
    [tests('apps/coordinator', 'slot-refiller.spec')],
    edit(
      'libs/jobs/src/services/placement/hash-rivals.ts',
      'limitKey === undefined || hasRoomBeside(taken, queue, limitKey)',
      'true',
    ),
  ),
  limitMutant(
    'limit-changed-beyond-token',
    'a token changes a named limit that has a queue outside the token',
    ACCESS_TESTS,
    edit(CHECK_CALLER, 'limit?.queues.some(', 'limit?.queues.every('),
  ),
  limitMutant(
    'limit-extended-beyond-token',
    'a token puts a queue outside the token into a named limit',
    ACCESS_TESTS,
    edit(CHECK_CALLER, "if (command.type === 'setLimit') return command.settings.queues;", ''),
  ),
];
