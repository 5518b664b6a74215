// Deliberate bugs in cleaning up after a cancellation or a failed step (pitfall P34).
import { edit, mutant } from '../mutant.mjs';
import { DURABLE_STEPS, FUZZER, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const CUT_JOURNAL = jobs('features/durable-steps/retry/cut-journal.ts');

const quiet = [tests('libs/jobs', 'snooze.spec')];

export const CLEAN_UP_MUTANTS = [
  mutant({
    id: 'p34-sleep-outlasts-deadline',
    title: 'a clean-up that sleeps has no timer for its deadline',
    quietBecause: 'every clean-up ends in time',
    edits: [
      edit(
        jobs('model/storage/job-entry.ts'),
        'Math.min(dueMs, this.waitsUntilMs || Infinity)',
        'this.waitsUntilMs || dueMs',
      ),
    ],
    dies: [DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p34-second-cancel-extends-deadline',
    title: 'each cancellation gives a clean-up its whole time again',
    quietBecause: 'no job is cancelled twice',
    edits: [
      edit(
        jobs('life-cycle/cancel.ts'),
        "case 'cleaningUpAfterFailure':\n      if (!withoutGrace) return;",
        "case 'cleaningUpAfterFailure':\n      if (!withoutGrace) return openCleanUp(state, entry, job);",
      ),
    ],
    dies: [DURABLE_STEPS, FUZZER],
    quiet,
  }),
  mutant({
    id: 'p34-timeout-skips-clean-up',
    title: 'a job fails after its final timeout without cleaning up',
    quietBecause: 'no job with a clean-up times out',
    edits: [edit(jobs('life-cycle/after-attempt.ts'), 'const mayCleanUp =', 'const mayCleanUp = false &&')],
    dies: [tests('libs/jobs', 'clean-up-journal.spec')],
    quiet,
  }),
  mutant({
    id: 'p34-retry-resumes-undone-work',
    title: 'a plain retry goes on with the work that a clean-up has undone',
    quietBecause: 'no cancelled job is retried',
    edits: [edit(CUT_JOURNAL, 'const hasBegunUndoing =', 'const hasBegunUndoing = false &&')],
    dies: [DURABLE_STEPS],
    quiet,
  }),
  mutant({
    id: 'p34-retry-reopens-caught-step',
    title: 'a plain retry tries a failed step again after the handler has compensated for it',
    quietBecause: 'no job is retried after a compensation',
    edits: [edit(CUT_JOURNAL, "entry.state !== 'failed' || entry.caught ||", "entry.state !== 'failed' ||")],
    dies: [DURABLE_STEPS],
    quiet,
  }),
];
