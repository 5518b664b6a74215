// Deliberate bugs that the tests must catch, in steps that wait for the run of a schedule. They make a step run out of
// turn or never (pitfall P25).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const IN_JOBS = {
  dies: [tests('libs/jobs', 'run-waits.spec')],
  quiet: [testsNamed('libs/jobs', 'goes on at once if the day succeeded earlier', 'run-waits.spec')],
};

export const RUN_WAIT_MUTANTS = [
  mutant({
    id: 'p25-finished-run-wakes-nobody',
    title: 'the end of a run does not wake the steps that wait for its day',
    quietBecause: 'no step has to wait',
    edits: [edit(jobs('services/run-days/record-days.ts'), 'wakeSteps(state, runWaitKey(scheduleId, date));', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p25-day-counts-during-its-rerun',
    title: 'a day counts as succeeded while it is run again',
    quietBecause: 'no day is run again',
    edits: [
      edit(
        jobs('services/run-days/schedule-day.ts'),
        "if (schedules.hasUnfinishedRunOn(scheduleId, date)) return 'unfinished';",
        '',
      ),
    ],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p25-waiting-run-keeps-its-turn',
    title: 'a run that only waits for other runs keeps its turn',
    quietBecause: 'no step has to wait',
    edits: [edit(jobs('features/run-waits/run-wait-step.ts'), 'if (isIdle && parts.resumeAtMs === 0)', 'if (false)')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p25-run-goes-on-without-its-turn',
    title: 'a run that has given up its turn starts a step without taking the turn again',
    quietBecause: 'no run gives up its turn',
    edits: [edit(jobs('features/workflows/create-children.ts'), 'if (!claimTurn(state, entry, parent)) return;', '')],
    ...IN_JOBS,
  }),
];
