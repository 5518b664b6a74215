// Deliberate bugs that lose or duplicate a scheduled run, or let a schedule's jobs overlap (pitfall P23).
import { edit, mutant } from '../mutant.mjs';
import { PAST_TIME_FUZZER, tests, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const FIRE = jobs('features/schedules/fire-schedules.ts');
const IN_JOBS = {
  dies: [tests('libs/jobs', 'schedules.spec', 'schedules-model.full.spec', 'turns.spec')],
  quiet: [testsNamed('libs/jobs', 'submits a job for a nominal time that is due|is skipped by skip', 'schedules.spec')],
};
const IN_CRON = { dies: [tests('libs/cron', 'dst.full.spec')], quiet: [tests('libs/cron', 'cron.spec')] };
const IN_MOVED_RUNS = {
  dies: [tests('apps/coordinator', 'moved-runs.spec')],
  quiet: [tests('libs/cron', 'moved-times.spec')],
};

export const SCHEDULE_MUTANTS = [
  mutant({
    id: 'p23-missed-times-skipped',
    title: 'the overlap policy skips the times that are caught up after an outage',
    quietBecause: 'no time is missed',
    edits: [edit(FIRE, "isMissed ? 'bufferAll' : schedule.rules.overlap", 'schedule.rules.overlap')],
    ...IN_JOBS,
    dies: [PAST_TIME_FUZZER],
  }),
  mutant({
    id: 'p23-backfill-skips-times',
    title: 'a backfill is accepted although its overlap policy skips its times',
    quietBecause: 'backfills have the default policy',
    edits: [edit(jobs('features/schedules/admit-backfill.ts'), 'if (losesRuns(', 'if (false && losesRuns(')],
    ...IN_JOBS,
    dies: [PAST_TIME_FUZZER],
  }),
  mutant({
    id: 'p23-backfill-stops-at-limit',
    title: 'an accepted backfill skips its remaining times when its queue fills up',
    quietBecause: 'no queue fills up between two commands of a backfill',
    edits: [edit(jobs('features/schedules/firing.ts'), '!isAdmitted && !replacesOthers', '!replacesOthers')],
    ...IN_JOBS,
    dies: [PAST_TIME_FUZZER],
  }),
  mutant({
    id: 'p23-moved-run-twice',
    title: 'a run that was moved from a day off fires again when the working days change',
    quietBecause: 'the working days stay the same',
    edits: [edit(FIRE, 'advanceProgress(schedule, nominalMs, originalDate ?? date);', '')],
    ...IN_MOVED_RUNS,
  }),
  mutant({
    id: 'p23-moved-run-lost',
    title: 'a time whose previous working day has passed gets neither a run nor a line in the ledger',
    quietBecause: 'the schedule exists before the working day',
    edits: [
      edit('apps/coordinator/src/features/schedules/schedule-times.ts', 'unmovedMs < nextRunMs', 'unmovedMs < 0'),
    ],
    ...IN_MOVED_RUNS,
  }),
  mutant({
    id: 'p23-proposal-of-a-past-state',
    title: 'a proposal counts although other times were decided since it was computed',
    quietBecause: 'one leader proposes, and waits for each answer',
    edits: [edit(FIRE, ' && schedule.decidedThroughMs === due.afterMs', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-proposal-of-another-definition',
    title: 'times computed from a replaced schedule definition are decided under the new one',
    quietBecause: 'no schedule is changed at the moment it is due',
    edits: [edit(FIRE, 'schedule.revision === due.revision && ', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-ahead-of-time',
    title: 'a leader whose clock is ahead fires a schedule before its time',
    quietBecause: 'clocks agree',
    edits: [edit(FIRE, 'if (firingTimeMs(schedule.scheduleId, schedule.rules, time) > timeMs) return false;', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-latest-in-each-portion',
    title: 'after a long outage, catch-up fires the newest time of each batch instead of only the newest of all',
    quietBecause: 'no outage is long enough to need two batches',
    edits: [edit(FIRE, 'nominalMs === newestMs && !due.more', 'nominalMs === newestMs')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-retry-is-no-run',
    title: 'a job that is waiting for a retry does not count as running for the overlap policy',
    quietBecause: 'no job fails',
    edits: [
      edit(
        jobs('model/tables/schedules/unfinished-runs.ts'),
        "job.waitReason === 'overlap'",
        'job.waitReason !== undefined',
      ),
    ],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-next-beside-another',
    title: 'a buffered job starts when any job of its schedule finishes, although another is still running',
    quietBecause: 'only one job runs at a time, unless a second is triggered by hand',
    edits: [edit(jobs('life-cycle/turns.ts'), 'schedules.activeCount(scheduleId) > 0 ? undefined : ', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-active-ended-first',
    title: 'a waiting run takes the turn that a new firing has freed for itself by cancelling the active run',
    quietBecause: 'a policy that cancels older jobs buffers none, unless a backfill waits',
    edits: [edit(jobs('life-cycle/next-runs.ts'), 'if (entry.isReplacingRuns) return;', '')],
    ...IN_JOBS,
  }),
  mutant({
    id: 'p23-repeated-hour-twice',
    title: 'a time that the clock shows twice fires twice, whatever the rule',
    quietBecause: 'no clock jumps',
    edits: [
      edit(
        'libs/cron/src/cron-times.ts',
        'this.repeats(segment) ? -Infinity : startMs + previousOffsetMs',
        '-Infinity',
      ),
    ],
    ...IN_CRON,
  }),
  mutant({
    id: 'p23-skipped-hour-lost',
    title: 'a daily job whose time the clock skips does not run that day',
    quietBecause: 'no clock jumps',
    edits: [edit('libs/cron/src/cron-times.ts', 'if (this.isMadeUpFor(segment, fromMs)) return fromMs;', '')],
    ...IN_CRON,
  }),
  mutant({
    id: 'p23-skipped-times-together',
    title: 'when a clock jump skips several times of a cron schedule, only one of them fires',
    quietBecause: 'no clock jumps',
    edits: [edit('libs/cron/src/cron-times.ts', 'atMs - startMs < minutes + own', 'atMs === startMs')],
    ...IN_CRON,
  }),
];
