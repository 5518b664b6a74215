import { unreachable } from '@synod/base';
import { beginNextRuns } from '../../life-cycle/next-runs.js';
import { MISSED_RUNS_LEVEL } from '../../model/records/feature-levels.js';
import type { DueSchedule, FireSchedules } from '../../model/commands/commands.js';
import type { FireRefusal, StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import { dayOff, DecisionWriter, fire, scheduledInputs } from './firing.js';
import { advanceProgress, excuseLeftOutTimes, withOriginalDate } from './moved-runs.js';
import { firingTimeMs } from './schedule-times.js';
import type { FiringReason } from '../../model/records/schedules/schedule.js';
import { firesMissedTimes, hasReachedMaxRuns, ON_TIME_MS } from '../../model/records/schedules/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/**
 * Starts or skips the scheduled runs that the leader found to be due. For each schedule, the command includes the time
 * up to which the leader believed the schedule's runs to be processed. If the schedule now has a different time, its
 * runs in this command are refused. That check keeps a run from being processed twice or left out.
 */
export function fireSchedules(state: JobsState, entry: EntryContext, command: FireSchedules): StoredReply {
  return { type: 'schedulesFired', refusals: command.due.map((due) => decide(state, entry, due)) };
}

function decide(state: JobsState, entry: EntryContext, due: DueSchedule): FireRefusal | undefined {
  entry.subject = `schedule ${due.scheduleId}`;
  const schedule = state.schedules.get(due.scheduleId);
  if (schedule === undefined) return 'scheduleUnknown';
  const isCurrent = schedule.revision === due.revision && schedule.decidedThroughMs === due.afterMs;
  if (!isCurrent || schedule.paused || hasReachedMaxRuns(schedule.rules, schedule.counts)) return 'scheduleChanged';
  if (!areDue(schedule, due, entry.timeMs)) return 'notDue';
  const writer = new DecisionWriter(state, entry, schedule);
  const daysOff = new Set(due.dayOffMs);
  // A time on a day off doesn't run, so it doesn't supersede an earlier time either.
  const newestMs = due.nominalMs.filter((time) => !daysOff.has(time)).at(-1);
  const inputs = scheduledInputs(schedule);
  let hasMissedRuns = false;
  for (const [index, nominalMs] of due.nominalMs.entries()) {
    const isNewest = nominalMs === newestMs && !due.more;
    excuseLeftOutTimes(schedule, daysOff.has(nominalMs) ? nominalMs : nominalMs - 1);
    const previousMs = schedule.decidedThroughMs;
    schedule.decidedThroughMs = nominalMs;
    if (daysOff.has(nominalMs)) {
      writer.add(dayOff(entry, schedule, 'timer', nominalMs));
      continue;
    }
    const date = due.dates?.[index];
    const originalDate = due.originalDates?.[index];
    advanceProgress(schedule, nominalMs, originalDate ?? date);
    const decision = decideCatchUp(schedule, nominalMs, entry.timeMs, isNewest);
    if (decision === 'fired' || decision === 'caughtUp') {
      // Even a time that is only seconds late was missed if the next one is due as well.
      const isLate = decision === 'caughtUp' || !isNewest;
      const makesUp = makesUpForMissedTimes(state, schedule);
      const isMissed = makesUp && (isLate || isBehindHeldUpRun(state, schedule, previousMs));
      const isHeldUp = makesUp && !isMissed && startsLate(state, schedule, hasMissedRuns);
      hasMissedRuns ||= isMissed;
      const overlap = isMissed ? 'bufferAll' : schedule.rules.overlap;
      const { dayTimes } = due;
      const wanted = {
        origin: 'timer',
        nominalMs,
        outcome: decision,
        overlap,
        date,
        dayTimes,
        inputs,
        isMissed,
        isHeldUp,
      } as const;
      writer.add(withOriginalDate(fire(state, entry, schedule, wanted), date, originalDate));
      // The schedule's counts include a run only once its decision is written.
      if (schedule.rules.maxRuns !== undefined) writer.flush();
      if (hasReachedMaxRuns(schedule.rules, schedule.counts)) break;
    } else {
      const span = { fromMs: nominalMs, throughMs: nominalMs, count: 1, jobId: undefined };
      writer.add({ origin: 'timer', outcome: 'missed', reason: decision, ...span, decidedAtMs: entry.timeMs });
    }
  }
  writer.flush();
  // The missed runs start only now, so that a punctual run of the same command goes first.
  if (hasMissedRuns) beginNextRuns(state, entry, schedule.scheduleId);
  return undefined;
}

/** Whether the schedule's missed times wait as a backfill does, because its overlap policy would skip them. */
function makesUpForMissedTimes({ featureLevel }: JobsState, { rules: { catchUp, overlap } }: ScheduleEntry): boolean {
  const maySkip = overlap === 'skip' || overlap === 'bufferOne' || overlap === 'skipIfPending';
  return maySkip && firesMissedTimes(catchUp) && featureLevel >= MISSED_RUNS_LEVEL;
}

/**
 * Whether an outage or a make-up run delays a punctual run. Only `skip` would lose the next time to that, because the
 * other policies let a run wait behind one that has its turn.
 */
function startsLate({ schedules }: JobsState, { scheduleId, rules }: ScheduleEntry, followsOutage: boolean): boolean {
  return rules.overlap === 'skip' && (followsOutage || schedules.activeCount(scheduleId, 'makeUp') > 0);
}

/**
 * Whether the run of the previous time is active, and may be so only because it was held up. Later times don't
 * count, so that a schedule whose runs outlast its interval doesn't pile up missed runs.
 */
function isBehindHeldUpRun({ schedules, jobs }: JobsState, { scheduleId }: ScheduleEntry, previousMs: number): boolean {
  for (const handle of schedules.active(scheduleId, 'regular')) {
    const { firing } = jobs.store.peek(handle);
    if (firing?.heldUp && firing.nominalMs === previousMs) return true;
  }
  return false;
}

/**
 * Checks the run times that the leader proposed for a schedule. They must be ascending, not yet processed, between the
 * schedule's start and end, and no later than `timeMs`.
 */
function areDue(schedule: ScheduleEntry, { nominalMs }: DueSchedule, timeMs: number): boolean {
  const { startAtMs, endAtMs } = schedule.rules;
  let previous = Math.max(schedule.decidedThroughMs, (startAtMs ?? 0) - 1);
  for (const time of nominalMs) {
    if (!(time > previous)) return false;
    if (firingTimeMs(schedule.scheduleId, schedule.rules, time) > timeMs) return false;
    previous = time;
  }
  return nominalMs.length > 0 && previous <= (endAtMs ?? previous);
}

/**
 * Decides whether the run scheduled for `nominalMs` still starts, according to the schedule's policy for late runs.
 * Returns `fired` (on time), `caughtUp` (starts late), or the reason why the run is dropped.
 */
function decideCatchUp(
  schedule: ScheduleEntry,
  nominalMs: number,
  timeMs: number,
  isNewest: boolean,
): 'fired' | 'caughtUp' | FiringReason {
  const lateMs = timeMs - firingTimeMs(schedule.scheduleId, schedule.rules, nominalMs);
  if (lateMs <= ON_TIME_MS) return 'fired';
  const { catchUp, catchUpWindowMs } = schedule.rules;
  switch (catchUp) {
    case 'none':
      return 'late';
    case 'latest':
      return isNewest ? 'caughtUp' : 'superseded';
    case 'all':
      return 'caughtUp';
    case 'window':
      return lateMs <= catchUpWindowMs ? 'caughtUp' : 'outsideWindow';
    default:
      return unreachable(catchUp);
  }
}
