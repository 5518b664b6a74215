// Deliberate bugs that the tests must catch, in holding workers for large jobs (pitfall P26).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const VIEW = 'libs/jobs/src/features/worker-holds/worker-holds-view.ts';
const holds = (file) => `libs/scheduling/src/worker-holds/${file}`;

const IN_PLANNER = {
  dies: [tests('libs/scheduling', 'worker-holds.spec')],
  quiet: [testsNamed('libs/scheduling', 'starts without a hold', 'worker-holds.spec')],
};

export const WORKER_HOLD_MUTANTS = [
  mutant({
    id: 'p26-hold-at-once',
    title: 'a worker is held before the job has waited 3 s',
    quietBecause: 'no job waits',
    edits: [edit(holds('hold-planner.ts'), '>= HOLD_AFTER_MS', '>= 0')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-by-log-time',
    title: "holds use the log's time, which stands still in a quiet cluster",
    quietBecause: 'a busy cluster keeps that time current',
    edits: [edit(holds('hold-planner.ts'), 'Math.floor(this.wallMs())', '0')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-not-sticky',
    title: 'a hold passes to whichever job is first in this round',
    quietBecause: 'the order is stable without weights',
    edits: [edit(holds('hold-planner.ts'), '[...holders, ...others]', '[...others, ...holders]')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-ignores-timeouts',
    title: 'the worker is chosen without regard to timeouts',
    quietBecause: 'most jobs have no timeout',
    edits: [edit(holds('forecast.ts'), 'left.freeAtMs !== right.freeAtMs', 'false')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-ignores-shortfall',
    title: 'the worker with the fewest attempts is held, however large they are',
    quietBecause: 'attempts are often of one size',
    edits: [edit(holds('forecast.ts'), 'left.shortfall - right.shortfall || ', '')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-never-stalls',
    title: 'a hold without progress stays forever',
    quietBecause: 'attempts end',
    edits: [edit(holds('hold-review.ts'), 'this.nowMs < updated.stallsAtMs', 'true')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-backfills-long-job',
    title: 'a job starts on a held worker although its timeout ends too late',
    quietBecause: 'most jobs have no timeout',
    edits: [edit(holds('admission.ts'), 'nowMs + longestRunMs(job.spec)', 'nowMs')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-blocks-priority',
    title: 'a hold keeps off a job of a higher priority',
    quietBecause: 'jobs have one priority',
    edits: [edit(holds('admission.ts'), 'job.priority > holder.priority', 'false')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-ignores-cap',
    title: 'a capped priority gets past a hold',
    quietBecause: 'no queue has a cap',
    edits: [edit(VIEW, 'Math.min(job.priority, maxPriority)', 'job.priority')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-for-throttled-job',
    title: 'a worker is held for a job that its queue holds back',
    quietBecause: 'no queue has a limit',
    edits: [edit(VIEW, ' || job.isThrottled', '')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-on-silent-worker',
    title: 'a hold stays on an unreachable worker',
    quietBecause: 'no worker dies',
    edits: [edit(holds('hold-planner.ts'), ' && isReachable(worker.workerId)', '')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-hold-prefetches',
    title: 'a held worker prefetches',
    quietBecause: 'short commands and large jobs rarely meet',
    edits: [edit('libs/scheduling/src/prefetch-round.ts', ' && !this.holds.isHeld(workerId)', '')],
    ...IN_PLANNER,
  }),
];
