// Deliberate bugs (mutants) in the cap on a queue's unfinished jobs.
import { edit, mutant } from '../mutant.mjs';
import { testsNamed, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;

const CAP = {
  quietBecause: 'no queue reaches its cap',
  dies: [tests('libs/jobs', 'unfinished-cap.spec')],
  quiet: [testsNamed('libs/jobs', 'leaves other queues alone', 'unfinished-cap.spec')],
};

export const QUEUE_CAP_MUTANTS = [
  mutant({
    id: 'p22-cap-off-by-one',
    title: 'a queue accepts one job more than its cap',
    edits: [edit(jobs('features/queues/unfinished-cap.ts'), 'excess <= 0', 'excess <= 1')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-staged',
    title: 'accepted jobs that are not created yet don’t count against the cap',
    edits: [edit(jobs('features/queues/unfinished-cap.ts'), ' + state.staged.acceptedJobCountOf(queue)', '')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-steps',
    title: 'a workflow is accepted although the queue of a step is at its cap',
    edits: [edit(jobs('features/queues/unfinished-cap.ts'), 'new Set(queuesOfSpec(spec))', '[spec.queue]')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-running',
    title: 'running jobs don’t count against the cap',
    edits: [edit(jobs('model/tables/queues/queue-entry.ts'), 'this.counts.ready + this.running', 'this.counts.ready')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-moves',
    title: 'a job can be moved into a queue that is at its cap',
    edits: [edit(jobs('features/jobs/change-job.ts'), 'refuseOverCap(state, queue, 1)', 'undefined')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-redrives',
    title: 'a redrive exceeds the cap',
    edits: [edit(jobs('features/jobs/redrive-queue.ts'), 'refuseOverCaps(state, [job.spec])', 'undefined')],
    ...CAP,
  }),
  mutant({
    id: 'p22-cap-ignores-schedules',
    title: 'a schedule fires into a queue that is at its cap',
    edits: [edit(jobs('features/schedules/room-for-runs.ts'), 'refuseOverCaps(state, [spec], uncounted)', 'undefined')],
    ...CAP,
  }),
];
