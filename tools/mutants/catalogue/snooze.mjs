// Deliberate bugs that the tests must catch, in snoozing. They make a job due at the wrong time (pitfall P21).
import { edit, mutant } from '../mutant.mjs';
import { tests } from '../places.mjs';

const SNOOZE = 'libs/jobs/src/life-cycle/snooze.ts';
const dies = [tests('libs/jobs', 'snooze.spec')];
const quiet = [tests('libs/jobs', 'change-delay.spec')];

export const SNOOZE_MUTANTS = [
  mutant({
    id: 'p21-snooze-ends-at-once',
    title: 'a snoozed job is ready at once',
    quietBecause: 'no job snoozes',
    edits: [edit(SNOOZE, 'if (end.snoozeMs === 0) resumeJob', 'if (true) resumeJob')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-snooze-uses-a-try',
    title: 'a snooze counts as a failure',
    quietBecause: 'no job snoozes',
    edits: [edit(SNOOZE, 'job.snoozedAttempts += 1;', 'job.snoozedAttempts += 1; job.failedAttempts += 1;')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-snooze-ignores-cancel',
    title: 'a job that is being cancelled snoozes',
    quietBecause: 'no job snoozes',
    edits: [edit(SNOOZE, 'if (mustAttemptStop(job))', 'if (false)')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-snooze-repeats-at-most-once',
    title: 'an atMostOnce job runs again after a snooze',
    quietBecause: 'no job snoozes',
    edits: [edit(SNOOZE, "mode === 'atMostOnce'", 'false')],
    dies,
    quiet,
  }),
  mutant({
    id: 'p21-snooze-exceeds-limit',
    title: 'an http task snoozes once too often',
    quietBecause: 'no job snoozes',
    edits: [edit(SNOOZE, 'snoozes < maxSnoozes', 'snoozes <= maxSnoozes')],
    dies,
    quiet,
  }),
];
