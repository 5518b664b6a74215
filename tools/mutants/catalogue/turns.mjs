// Deliberate bugs by which a schedule's regular runs and its backfilled, retried or copied runs harm each other.
import { edit, mutant } from '../mutant.mjs';
import { testsNamed, TURNS } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const FIRING = jobs('features/schedules/firing.ts');
const TURN_ORDER = jobs('life-cycle/turns.ts');

const IN_SIMULATOR = {
  dies: [TURNS],
  quiet: [testsNamed('libs/jobs', 'submits a job for a nominal time that is due|is skipped by skip', 'schedules.spec')],
};

export const TURN_MUTANTS = [
  mutant({
    id: 'p23-backfill-skips-regular-run',
    title: 'the overlap policy skips a regular run because a backfilled run is unfinished',
    quietBecause: 'no regular run falls due during a backfill',
    edits: [
      edit(FIRING, 'reasonToSkip(state, schedule, lane, wanted)', 'reasonToSkip(state, schedule, undefined, wanted)'),
    ],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p23-regular-run-cancels-backfill',
    title: 'a regular run with the policy cancelOther also cancels backfilled and retried runs',
    quietBecause: 'no regular run falls due during a backfill',
    edits: [edit(jobs('features/schedules/end-others.ts'), ', ...(lane && { lane })', '')],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p23-regular-run-waits-for-whole-backfill',
    title: 'the oldest waiting run takes the next turn, so a regular run waits for a whole backfill',
    quietBecause: 'no regular run falls due during a backfill',
    edits: [
      edit(
        TURN_ORDER,
        'undefined : oldestInLine(state, scheduleId, lane)',
        'undefined : oldestInLine(state, scheduleId, undefined)',
      ),
    ],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p23-run-expires-behind-backfill',
    title: 'the start timeout of a regular run counts while the run waits for a backfilled run',
    quietBecause: 'no regular run falls due during a backfill',
    edits: [edit(TURN_ORDER, " && state.schedules.activeCount(firing.scheduleId, 'makeUp') === 0", '')],
    ...IN_SIMULATOR,
  }),
  mutant({
    id: 'p23-backfill-ignores-limit-of-active-run',
    title: 'a backfill with maxRunning starts a run beside an active run that must run alone',
    quietBecause: 'backfills and retries do not meet',
    edits: [edit(TURN_ORDER, 'Math.min(maxRunning, schedules.lowestMaxRunning(scheduleId))', 'maxRunning')],
    ...IN_SIMULATOR,
  }),
];
