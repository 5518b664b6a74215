// Deliberate bugs in assigning a job on its submission or in a refill, and in reports that wait (pitfall P29).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const RULES = 'libs/jobs/src/features/jobs/assign-on-submission.ts';
const PLANNER = 'libs/scheduling/src/planner.ts';
const PLACER = 'apps/coordinator/src/features/placement/submission-placer.ts';
const URGENCY = 'apps/coordinator/src/features/workers/report-urgency.ts';
const GATEWAY = 'apps/coordinator/src/kernel/commands/command-gateway.ts';

const IN_STATE = {
  dies: [tests('libs/jobs', 'assign-on-submission.spec')],
  quiet: [testsNamed('libs/jobs', 'is assigned by the entry that creates it', 'assign-on-submission.spec')],
};
const IN_MODEL = { ...IN_STATE, dies: [tests('libs/scheduling', 'plan-submission-model.full.spec')] };
const IN_PLANNER = {
  dies: [tests('libs/scheduling', 'plan-submission.spec')],
  quiet: [testsNamed('libs/scheduling', 'sends heartbeats', 'plan-submission.spec')],
};
const IN_PLACER = {
  dies: [tests('apps/coordinator', 'submission-placer.spec')],
  quiet: [testsNamed('apps/coordinator', 'assigns a forwarded job', 'submission-placer.spec')],
};
const IN_REFILLS = {
  dies: [tests('apps/coordinator', 'slot-refiller.spec')],
  quiet: [testsNamed('apps/coordinator', 'costs one entry for each job', 'slot-refiller.spec')],
};
const IN_REPORTS = {
  dies: [tests('apps/coordinator', 'report-urgency.spec')],
  quiet: [testsNamed('apps/coordinator', 'is for the start of any job', 'report-urgency.spec')],
};

export const LONE_JOB_MUTANTS = [
  mutant({
    id: 'p29-passes-job-of-its-queue',
    title: 'a new job takes the place in its queue from an older job that needs another worker',
    quietBecause: 'no other job is ready',
    edits: [edit(RULES, 'other.queue === job.terms.queue || ', '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p29-passes-job-for-its-worker',
    title: 'a new job takes the worker from a ready job of another queue',
    quietBecause: 'no other job is ready',
    edits: [edit(RULES, ' || workerFits(worker, other)', '')],
    ...IN_MODEL,
  }),
  mutant({
    id: 'p29-passes-job-of-its-class',
    title: 'a new job passes the ready jobs that have the same requirements',
    quietBecause: 'no other job is ready',
    edits: [
      edit(
        RULES,
        'other.ready.size === 1 && other.ready.first()?.handle === job.handle',
        'other.classKey === job.classKey',
      ),
    ],
    ...IN_MODEL,
  }),
  mutant({
    id: 'p29-assigned-before-entry-ends',
    title: 'a new job is assigned before the later commands of its entry are applied',
    quietBecause: 'the submission is the last command of its entry',
    edits: [
      edit(
        'libs/jobs/src/state-machine/state-machine.ts',
        'advanceParents(state, entry);',
        'advanceParents(state, entry); assignOnSubmission(state, entry);',
      ),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p29-policy-not-checked-again',
    title: 'the leader’s choice stands although the queue now has another placement policy',
    quietBecause: 'no policy changes',
    edits: [edit(RULES, "policy !== 'leastLoaded' || ", '')],
    ...IN_STATE,
  }),
  mutant({
    id: 'p29-duplicate-lends-worker',
    title: 'the worker of a duplicate goes to the next job of the entry',
    quietBecause: 'no submission is a duplicate',
    edits: [
      edit('libs/jobs/src/features/jobs/submit-jobs.ts', 'count === 1 && duplicates === undefined', 'count === 1'),
    ],
    ...IN_STATE,
  }),
  mutant({
    id: 'p29-unused-worker-loses-turn',
    title: 'a worker loses its turn to a submission that created no job',
    quietBecause: 'no submission is repeated or refused',
    edits: [edit(PLANNER, 'this.tieBreakIndex = round.tieBreakIndex;', '')],
    ...IN_PLANNER,
  }),
  mutant({
    id: 'p29-prefetch-dropped',
    title: 'the leader chooses a full worker for a submission, but does not mark the job as prefetched',
    quietBecause: 'the worker has room',
    edits: [edit(PLACER, ', ...(prefetch && { prefetch })', '')],
    ...IN_PLACER,
  }),
  mutant({
    id: 'p29-refill-ignores-rivals',
    title: 'a refill passes a job that became ready after the leader planned it',
    quietBecause: 'no job arrives during the backlog',
    edits: [
      edit('libs/jobs/src/features/jobs/refill.ts', ' || hashRivals(state, assignments, jobIds) !== rivalsHash', ''),
    ],
    ...IN_REFILLS,
  }),
  mutant({
    id: 'p29-refill-ignores-new-key',
    title: 'a refill takes the turn of a key that has just joined a fair queue',
    quietBecause: 'no key joins during the backlog',
    edits: [edit('libs/jobs/src/services/placement/hash-rivals.ts', '.integer(turns?.hashFirstJobs(own))', '')],
    ...IN_REFILLS,
  }),
  mutant({
    id: 'p29-awaited-end-waits',
    title: 'the end of a job waits although a caller is waiting for it',
    quietBecause: 'nobody waits for a result',
    edits: [edit(URGENCY, ' && !this.modules.jobChanges.isAwaited(jobId)', '')],
    ...IN_REPORTS,
  }),
  mutant({
    id: 'p29-ready-job-waits-for-end',
    title: 'an end keeps waiting when a job becomes ready',
    quietBecause: 'every job starts at once',
    edits: [edit(URGENCY, 'this.modules.sendWaiting();', '')],
    ...IN_REPORTS,
  }),
  mutant({
    id: 'p29-report-waits-for-ever',
    title: 'a waiting report is sent only with another command',
    quietBecause: 'another command always follows',
    edits: [edit(GATEWAY, 'after(maxWaitMs, () => this.sendWaiting())', 'after(maxWaitMs, () => undefined)')],
    dies: [tests('apps/coordinator', 'command-gateway.spec')],
    quiet: [testsNamed('apps/coordinator', 'goes out ahead of the next command', 'command-gateway.spec')],
  }),
];
