// Deliberate bugs that the tests must catch, in assigning attempts beyond a worker's capacity (pitfall P27).
import { edit, mutant } from '../mutant.mjs';
import { PREFETCH, tests, testsNamed } from '../places.mjs';

const RULES = 'libs/jobs/src/services/placement/prefetch.ts';
const ORDER = 'libs/jobs/src/services/placement/prefetch-order.ts';
const CHILDREN = 'libs/jobs/src/services/placement/prefetch-children.ts';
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

/** A mutant that drops one condition for prefetching a step. */
function stepMutant(name, title, find, replace, simulations = []) {
  return mutant({
    id: `p27-step-${name}`,
    title,
    quietBecause: 'all workflows are plain, and all workers answer recalls',
    edits: [edit(CHILDREN, find, replace)],
    dies: [...simulations, tests('libs/jobs', 'prefetch-children.spec')],
    quiet: [testsNamed('libs/jobs', 'prefetches from a plain parent', 'prefetch-children.spec')],
  });
}

export const PREFETCH_MUTANTS = [
  stepMutant('timeout', 'a step can start after its workflow has timed out', 'parts.deadlineMs > 0 || ', '', [
    PREFETCH,
  ]),
  stepMutant('max-failed', 'an item can start after maxFailed is reached', ' || spec.array?.maxFailed', ''),
  stepMutant('max-running', 'a prefetched item counts towards maxRunning', ' || spec.array?.maxRunning', ''),
  stepMutant('broadcast', 'the task of a broadcast is prefetched', 'spec.broadcast || ', ''),
  stepMutant(
    'outer-parent',
    'only the nearest parent of a step is asked',
    'return part === undefined || hasPlainParents(parents, part);',
    'return true;',
    [PREFETCH],
  ),
  stepMutant(
    'unfinished-need',
    'a prefetched step misses the result of a step that ends before its start',
    'if (place.step !== undefined && !hasFinalInputs(parts, place.index)) return false;',
    '',
  ),
  stepMutant(
    'pending-change',
    'a step that is given back has missed the new priority of its workflow',
    'if (parts.pendingChange !== undefined) return false;',
    '',
  ),
  stepMutant(
    'bullmq-flow',
    'a job of a BullMQ flow is prefetched',
    'if (job.spec.labels[BULLMQ_FLOW_LABEL] !== undefined) return false;',
    '',
    [PREFETCH],
  ),
  stepMutant(
    'without-recalls',
    'a worker that answers no recalls prefetches a step',
    'if (place.step !== undefined && !withRecalls) return false;',
    '',
    [PREFETCH],
  ),
  stepMutant(
    'at-level-18',
    'a step is prefetched although the replicas of version 0.8 refuse that',
    'featureLevel < STEP_PREFETCH_LEVEL',
    'featureLevel < STEP_PREFETCH_LEVEL - 1',
  ),
  mutant({
    id: 'p27-inherited-journal',
    title: 'a retried task that is given back loses its finished steps',
    quietBecause: 'no large array is retried',
    edits: [edit(CHILDREN, 'if (hasEntries(job.journal)) return false;', '')],
    dies: [tests('libs/jobs', 'prefetch-journals.spec')],
    quiet: [testsNamed('libs/jobs', 'prefetches from a plain parent', 'prefetch-children.spec')],
  }),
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
