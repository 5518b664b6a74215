// Reads from the records of a schedule's runs which run stands for each time.
import { FINAL_JOB_STATES, runTimesOf } from '@synod/jobs';
import type { JobRecord, JobsView, ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { maySeeSpec } from '../../../api/access/caller.js';
import { outdatedOfRun } from '../../../api/shown-outdated.js';
import type { RunArchive } from '../missing-times.js';
import { datesOf } from '../run-dates.js';
import { STATE } from './time-states.js';
import type { ShownTime } from './time-states.js';
import { UncountedRuns } from './uncounted-runs.js';

/** A run is submitted after its day begins, unless clocks differ or it was triggered for tomorrow. */
const EARLY_RUN_MS = 2 * 86_400_000;
/** The most runs that one request reads. That is more than a month of a schedule that fires every minute. */
const MAX_READ_RUNS = 50_000;

export interface RunSources {
  readonly view: JobsView;
  readonly call: CallContext;
  readonly schedule: ScheduleRecord;
  readonly archive: RunArchive;
}

export interface KeptRun extends ShownTime {
  /** Whether a trigger or a webhook started the run. Its nominal time is then none of the schedule's times. */
  readonly isTriggered: boolean;
  /** Infinity for an unfinished run. */
  readonly finishedAtMs: number;
  /** Whether the run was cancelled before any work began. Such a run doesn't take back a success. */
  readonly isWithdrawn: boolean;
}

export interface KeptRuns {
  /** The run that stands for each nominal time, by date. */
  readonly byDate: ReadonlyMap<string, ReadonlyMap<number, KeptRun>>;
  /** The runs that don't count for their day, by date. Those that the caller may not see are left out. */
  readonly uncounted: ReadonlyMap<string, UncountedRuns>;
  /** Runs that were submitted before this time may be absent. */
  readonly completeFromMs: number;
}

/** Reads the runs for the given dates, of which the earliest begins at `firstMs`. */
export async function readKeptRuns(
  sources: RunSources,
  dates: ReadonlySet<string>,
  firstMs: number,
): Promise<KeptRuns> {
  const { call, schedule, archive } = sources;
  const byDate = new Map<string, Map<number, KeptRun>>();
  const uncounted = new Map<string, UncountedRuns>();
  let readCount = 0;
  let unreadBeforeMs = 0;
  // Runs from before the schedule's creation belong to a deleted schedule of the same name.
  for await (const runs of archive.since(Math.max(schedule.createdAtMs, firstMs - EARLY_RUN_MS))) {
    for (const run of runs) {
      const { firing } = run;
      if (firing === undefined) continue;
      const date = firing.date ?? datesOf(schedule, [firing.nominalMs])[0] ?? '';
      if (!dates.has(date)) continue;
      if (firing.otherValues || firing.noTime) {
        if (!maySeeSpec(call, run.spec)) continue;
        const others = uncounted.get(date) ?? new UncountedRuns(schedule);
        others.add(run, firing);
        uncounted.set(date, others);
        continue;
      }
      const ofDay = byDate.get(date) ?? new Map<number, KeptRun>();
      const later = ofDay.get(firing.nominalMs);
      const kept = keptRunOf(sources, run, firing);
      byDate.set(date, ofDay.set(firing.nominalMs, later === undefined ? kept : decidingRun(later, kept)));
    }
    readCount += runs.length;
    if (readCount >= MAX_READ_RUNS) {
      unreadBeforeMs = (runs.at(-1)?.submittedAtMs ?? 0) + 1;
      break;
    }
  }
  // Ask only now, because the history may have been pruned during the search.
  return { byDate, uncounted, completeFromMs: Math.max(unreadBeforeMs, archive.notKept()?.beforeMs ?? 0) };
}

/** Returns which of two runs for the same time says how that time stands: an unfinished one, or the last to finish. */
export function decidingRun(one: KeptRun, other: KeptRun): KeptRun {
  const [last, earlier] = one.finishedAtMs >= other.finishedAtMs ? [one, other] : [other, one];
  return last.isWithdrawn && earlier.state !== STATE.failed ? earlier : last;
}

/** A failure from before `knownFromMs` proves nothing, because a later success may have been dropped. */
export function withDoubt(run: KeptRun, knownFromMs: number): KeptRun {
  return run.state === STATE.failed && run.finishedAtMs < knownFromMs ? { ...run, state: STATE.unknown } : run;
}

function keptRunOf({ view, call }: RunSources, run: JobRecord, firing: NonNullable<JobRecord['firing']>): KeptRun {
  const isFinished = FINAL_JOB_STATES.has(run.state);
  const outdated = outdatedOfRun(view, call, run);
  const successState = outdated === undefined ? STATE.succeeded : STATE.outdated;
  const finishedState = run.state === 'succeeded' ? successState : STATE.failed;
  return {
    nominalMs: firing.nominalMs,
    state: isFinished ? finishedState : STATE.running,
    // The schedule may have had other queues when it submitted the run.
    jobId: maySeeSpec(call, run.spec) ? run.jobId : undefined,
    outdated,
    isTriggered: firing.origin === 'trigger' || firing.origin === 'webhook',
    finishedAtMs: isFinished ? (run.finishedAtMs ?? run.submittedAtMs) : Infinity,
    isWithdrawn: run.state === 'cancelled' && runTimesOf(run).startedAtMs === undefined,
  };
}
