// Deliberate bugs that the tests must catch, in assigning attempts beyond a worker's capacity (pitfall P27).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const RULES = 'libs/jobs/src/services/placement/prefetch.ts';
const ORDER = 'libs/jobs/src/services/placement/prefetch-order.ts';
const AGENT = 'apps/worker-agent/src/agent/assignments/worker-agent.ts';

const IN_STATE = {
  dies: [tests('libs/jobs', 'prefetch.spec')],
  quiet: [testsNamed('libs/jobs', 'prefetches four times its capacity', 'prefetch.spec')],
};
const IN_PLANNER = {
  dies: [tests('libs/scheduling', 'prefetch-round.spec')],
  quiet: [testsNamed('libs/scheduling', 'begins when all free capacity is used', 'prefetch-round.spec')],
};
const IN_AGENT = {
  dies: [tests('apps/worker-agent', 'worker-agent.spec')],
  quiet: [testsNamed('apps/worker-agent', 'starts the next attempt when one ends', 'worker-agent.spec')],
};

export const PREFETCH_MUTANTS = [
  mutant({
    id: 'p27-older-worker-prefetches',
    title: 'a worker that has not announced the feature gets attempts beyond its capacity',
    quietBecause: 'all workers are of the same release',
    edits: [
      edit(RULES, "if (!supportsFeature(worker.labels, 'prefetch')) {", 'if (worker.capacity < 0) {'),
      edit(ORDER, "supportsFeature(description.labels, 'prefetch') && ", ''),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p27-at-most-once-prefetched',
    title: 'an at-most-once job is prefetched, and fails with a worker that never started it',
    quietBecause: 'no worker dies',
    edits: [edit(RULES, "spec.mode !== 'atMostOnce' && ", '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p27-giving-back-is-a-loss',
    title: 'an attempt that was given back counts towards maxLostAttempts',
    quietBecause: 'short jobs stay short, so nothing is given back',
    edits: [edit('libs/jobs/src/life-cycle/lose-attempt.ts', 'else if (!isGivenBack && !mayHaveRun) job', 'else job')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p27-urgent-job-starves',
    title: 'a worker keeps prefetching while a more urgent job waits for it',
    quietBecause: 'all jobs can be prefetched',
    edits: [
      edit(
        'libs/scheduling/src/prefetch-round.ts',
        'this.waiting.push(readyClass);\n    return undefined;',
        'return undefined;',
      ),
    ],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p27-never-given-back',
    title: 'a prefetched attempt waits behind a long one for as long as that takes',
    quietBecause: 'short jobs stay short',
    edits: [edit(AGENT, 'if (prefetched) batch.push(held);', '')],
    ...IN_AGENT,
  }),
];
