// Deliberate bugs in keeping a job that kills its worker apart from other jobs (pitfall P26).
import { edit, mutant } from '../mutant.mjs';
import { FUZZER, tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const scheduling = (file) => `libs/scheduling/src/${file}`;
const RULES = jobs('model/records/jobs/suspects.ts');

const WITHOUT_LOSSES = {
  quietBecause: 'no job loses several attempts',
  quiet: [testsNamed('libs/scheduling', 'starts without a hold', 'worker-holds.spec')],
};
const IN_FUZZER = { ...WITHOUT_LOSSES, dies: [FUZZER] };
const IN_PLANNER = { ...WITHOUT_LOSSES, dies: [tests('libs/scheduling', 'isolation.spec')] };

export const ISOLATION_MUTANTS = [
  mutant({
    id: 'p26-ordinary-job-joins-suspect',
    title: 'an ordinary job is assigned beside a suspect',
    edits: [edit(RULES, 'return suspects.length === 0;', 'return true;')],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-suspect-joins-ordinary-job',
    title: 'a suspect is assigned beside an ordinary job',
    edits: [edit(RULES, 'load === suspects.length && ', '')],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-suspect-ignores-neighbours-limit',
    title: 'a suspect joins one that must run alone',
    edits: [edit(RULES, ' && suspects.every((limit) => load <= limit)', '')],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-last-attempt-has-neighbour',
    title: 'the last attempt of a suspect shares its worker',
    edits: [edit(RULES, 'lostAttempts - 2)', 'lostAttempts - 1)')],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-prefetch-beside-suspect',
    title: 'a job is prefetched by a worker that runs a suspect',
    edits: [
      edit(
        jobs('features/jobs/assign-jobs.ts'),
        'breaksIsolation(state',
        '!proposed.prefetch && breaksIsolation(state',
      ),
    ],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-suspects-forgotten-at-restart',
    title: 'a restarted coordinator forgets which workers run suspects',
    edits: [edit(jobs('checkpoints/restore-state.ts'), 'state.workers.suspects.add(workerId, job);', '')],
    ...IN_FUZZER,
  }),
  mutant({
    id: 'p26-suspect-gets-no-hold',
    title: 'a suspect starves on a busy worker',
    edits: [edit(scheduling('worker-holds/hold-planner.ts'), ' ?? job.maxNeighbours', '')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p26-held-suspect-is-never-reached',
    title: 'a held worker stands empty, because an ordinary job comes before its suspect',
    edits: [edit(scheduling('planner.ts'), 'holds.withSuspects(this.jobOrder(view))', 'this.jobOrder(view)')],
    ...IN_PLANNER,
  }),
];
