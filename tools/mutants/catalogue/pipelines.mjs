// Deliberate bugs that the simulated pipelines must catch: in waits for runs, turns, polls and allowed failures.
import { edit, mutant } from '../mutant.mjs';
import { ALL_FEATURES, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const PLACES = { dies: [ALL_FEATURES], quiet: [tests('libs/jobs', 'snooze.spec')] };

export const PIPELINE_MUTANTS = [
  mutant({
    id: 'p25-failed-run-counts-for-its-day',
    title: 'a step goes on after the run of its day has failed',
    quietBecause: 'no step waits for a run',
    edits: [edit(jobs('services/run-days/record-days.ts'), "if (state === 'succeeded')", "if (state !== 'cancelled')")],
    ...PLACES,
  }),
  mutant({
    id: 'p25-returning-run-jumps-the-line',
    title: 'a run that has given up its turn goes on beside the run that has it',
    quietBecause: 'no run gives up its turn',
    edits: [edit(jobs('features/run-waits/run-wait-step.ts'), 'if (mayResumeAtOnce(state, workflow))', 'if (true)')],
    ...PLACES,
  }),
  mutant({
    id: 'p25-run-without-turn-causes-skip',
    title: 'a run that only waits for another schedule makes the next run be skipped',
    quietBecause: 'no run gives up its turn',
    edits: [
      edit(
        jobs('features/schedules/firing.ts'),
        'hasRival(state, schedule, lane, date)',
        'state.schedules.unfinishedCount(scheduleId, lane) > 0',
      ),
    ],
    ...PLACES,
  }),
  mutant({
    id: 'p21-not-yet-uses-a-retry',
    title: 'the answer "not yet" counts as a failed attempt',
    quietBecause: 'no job polls',
    edits: [edit(jobs('life-cycle/poll.ts'), 'job.failedAttempts = 0;', 'job.failedAttempts += 1;')],
    ...PLACES,
  }),
  mutant({
    id: 'p25-loop-runs-for-failed-items',
    title: 'a loop over the results of a step also runs for the items that failed',
    quietBecause: 'no failure is allowed',
    edits: [
      edit(jobs('features/workflows/decide-step.ts'), 'indexesWithoutResult(parts.noteOf(index))', 'new Set<number>()'),
    ],
    ...PLACES,
  }),
  mutant({
    id: 'p25-allowed-failure-excuses-others',
    title: 'one allowed failure makes a workflow succeed whatever else has failed',
    quietBecause: 'no failure is allowed',
    edits: [
      edit(
        jobs('features/workflows/fatal-failures.ts'),
        'unsuccessful - allowed.length',
        'allowed.length > 0 ? 0 : unsuccessful',
      ),
    ],
    ...PLACES,
  }),
];
