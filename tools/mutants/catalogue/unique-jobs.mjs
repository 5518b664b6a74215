// Deliberate bugs that the tests must catch, in unique jobs and debouncing (pitfall P22).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const DUPLICATES = jobs('features/unique-jobs/duplicates.ts');

const IN_STATE = {
  dies: [tests('libs/jobs', 'unique-jobs.spec')],
  quiet: [testsNamed('libs/jobs', 'is free again when its job has finished', 'unique-jobs.spec')],
};

export const UNIQUE_JOB_MUTANTS = [
  mutant({
    id: 'p22-key-forgotten-on-restore',
    title: 'unique keys are not indexed when a checkpoint is loaded',
    quietBecause: 'no duplicate arrives after a restart',
    edits: [edit(jobs('model/tables/jobs/job-table.ts'), 'this.unique.restore(job);', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-started-only-while-active',
    title: 'a job between two attempts counts as pending',
    quietBecause: 'no attempt fails or is lost',
    edits: [
      edit(jobs('model/tables/jobs/unique-keys.ts'), 'job.attempts.length > 0', 'job.activeAttempt !== undefined'),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-merged-into-started-job',
    title: 'a submission during a run is merged into the running job, and is lost',
    quietBecause: 'nothing is submitted during a run',
    edits: [edit(jobs('life-cycle/reserved-keys.ts'), 'unique.mergeTarget(spec)', 'unique.holder(spec)')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-delay-ends-beside-started-job',
    title: 'a job whose delay ends runs beside the started job',
    quietBecause: 'runs are shorter than delays',
    edits: [
      edit(
        jobs('life-cycle/make-ready.ts'),
        'resume: { delay: false, uniqueKey: true',
        'resume: { delay: false, uniqueKey: false',
      ),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-key-never-released',
    title: 'the pending job keeps waiting after the started job has finished',
    quietBecause: 'nothing is submitted during a run',
    edits: [edit(jobs('life-cycle/finish-job.ts'), 'releaseUniqueKey(state, entry, job.terms);', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-longest-delay-slides',
    title: 'the longest delay counts from the last submission',
    quietBecause: 'bursts are short',
    edits: [edit(jobs('life-cycle/replace-job.ts'), 'job.submittedAtMs + (spec', 'nowMs + (spec')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-replacement-voids-assignment',
    title: 'each replacement voids the assignment in flight, so the job starves',
    quietBecause: 'replacements are rare',
    edits: [edit(jobs('features/jobs/assign-jobs.ts'), ' && !acceptsEarlierPlan(job)', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-newest-job-cancels-nothing',
    title: 'a submission with the policy cancel leaves the started job running',
    quietBecause: 'nothing is submitted during a run',
    edits: [edit(DUPLICATES, 'superseded.add(started)', 'superseded.clear()')],
    ...IN_STATE,
    dies: [tests('libs/jobs', 'cancel-policy.spec')],
  }),
  mutant({
    id: 'p22-replay-forgets-duplicates',
    title: 'a repeated submission is answered with ids of jobs that were never created',
    quietBecause: 'no answer is lost',
    edits: [edit(jobs('features/jobs/submit-jobs.ts'), ', ...(duplicates && { duplicates })', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-retry-ignores-key',
    title: 'a job from the history is retried although its key is taken',
    quietBecause: 'nobody retries a job',
    edits: [edit(jobs('features/jobs/change-job.ts'), 'refuseRetryOnTakenKey(state, ended, command)', 'undefined')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-redrive-doubles-key',
    title: 'a redrive retries two dead letters with the same key',
    quietBecause: 'no job fails',
    edits: [edit(jobs('features/jobs/redrive-queue.ts'), 'foundByKey.get(uniqueKey)', 'undefined')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p22-duplicate-counts-against-cap',
    title: 'a full queue refuses a duplicate',
    quietBecause: 'no queue is full',
    edits: [edit(jobs('features/jobs/submit-jobs.ts'), 'withoutDuplicates(state, command.specs)', 'command.specs')],
    ...IN_STATE,
  }),
];
