// Deliberate bugs that the tests must catch, in a client's stream of submissions and in the hints about the leader.
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const SHARED_STREAM = 'libs/client/src/submit/shared-stream.ts';

const IN_CLIENT = {
  dies: [tests('libs/client', 'single-jobs.spec')],
  quiet: [testsNamed('libs/client', 'keep their own keys', 'single-jobs.spec')],
};

export const STREAM_MUTANTS = [
  mutant({
    id: 'p9-cut-stream-counts-as-refusal',
    title: 'a job on a stream that is cut off is reported as not taken, so its caller submits it again',
    quietBecause: 'no stream fails',
    edits: [edit(SHARED_STREAM, 'this.unsent.delete(caller) ? failure :', 'true ? failure :')],
    ...IN_CLIENT,
  }),
  mutant({
    id: 'p22-streamed-fields-not-named',
    title: 'a job on a stream does not name its newer fields, so an older coordinator would drop its unique key',
    quietBecause: 'all coordinators know all fields',
    edits: [edit('libs/client/src/submit/encoded-submission.ts', "addedFieldsIn('SubmitJobRequest', request)", '[]')],
    ...IN_CLIENT,
  }),
  mutant({
    id: 'p20-burst-sent-at-once',
    title: 'all calls of a burst start their timeouts at once',
    quietBecause: 'few calls overlap',
    edits: [
      edit(
        'libs/client/src/submit/single-jobs.ts',
        'firstTries: this.firstTries',
        'firstTries: new ConcurrencyLimiter(Infinity)',
      ),
    ],
    ...IN_CLIENT,
  }),
  mutant({
    id: 'p7-unfinished-job-ends-a-run',
    title: 'a wait on a stream that runs out sends the unfinished job as its end',
    quietBecause: 'every job finishes in time',
    edits: [edit('apps/coordinator/src/features/jobs/streamed-ends.ts', ' || !isFinal(job) ||', ' ||')],
    dies: [tests('apps/coordinator', 'streamed-ends.spec')],
    quiet: [testsNamed('apps/coordinator', 'gets a job when it finishes', 'streamed-ends.spec')],
  }),
  mutant({
    id: 'p7-end-overtakes-its-answer',
    title: 'the end of a job that had finished before is written ahead of the answer, so the client ignores it',
    quietBecause: 'every job finishes after its answer',
    edits: [
      edit(
        'apps/coordinator/src/features/jobs/streamed-ends.ts',
        'process.nextTick(() => process.nextTick(() => this.writeReady()))',
        'process.nextTick(() => this.writeReady())',
      ),
    ],
    dies: [tests('apps/coordinator', 'streamed-ends.spec')],
    quiet: [testsNamed('apps/coordinator', 'gets a job when it finishes', 'streamed-ends.spec')],
  }),
  mutant({
    id: 'p20-all-callers-sent-to-the-leader',
    title: 'a follower sends all of its callers to a new leader at once',
    quietBecause: 'a coordinator has few callers',
    edits: [edit('apps/coordinator/src/api/leader-hints.ts', ' || nowMs < this.nextHintAtMs', '')],
    dies: [tests('apps/coordinator', 'leader-hints.spec')],
    quiet: [testsNamed('apps/coordinator', 'after 100 replies', 'leader-hints.spec')],
  }),
];
