// Finds the runs that have used certain days of a schedule.
import { jobStates } from '@synod/contracts';
import { datesFrom, DAY_LETTERS, FINAL_JOB_STATES, rangeOfWait, stepsOf } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import type { WireDependentRun } from '@synod/wire';
import type { RunReader } from './run-reader.js';

const DAY_MS = 86_400_000;
/** A date begins up to 14 hours before it does in UTC. The rest is a margin for clocks that differ. */
const EARLY_RUN_MS = 2 * DAY_MS;
const MAX_EXAMINED_RUNS = 5_000;
/** A run that waits for a range has an entry for each day. */
const MAX_FOUND_USES = 10_000;
const MAX_LISTED_RUNS = 1_000;

export interface UsedDaysQuery {
  readonly scheduleId: string;
  /** The first and last date, such as `2026-12-20`. */
  readonly from: string;
  readonly through: string;
  readonly nowMs: number;
  readonly isVisible: (spec: JobSpec) => boolean;
  readonly hasSeveralTimes: (scheduleId: string, date: string) => boolean;
  /** Lets other work run if this call has used up its time. */
  readonly pace: () => Promise<void>;
}

/** Returns the runs of the schedules `dependentIds` that have used one of the query's days, sorted by that day. */
export async function dependentRuns(
  reader: Pick<RunReader, 'since'>,
  dependentIds: readonly string[],
  query: UsedDaysQuery,
): Promise<{ readonly runs: WireDependentRun[]; readonly incomplete: boolean }> {
  const sinceMs = Math.max(0, Math.min(Date.parse(query.from), query.nowMs) - EARLY_RUN_MS);
  const runs: WireDependentRun[] = [];
  let examined = 0;
  for (const scheduleId of dependentIds) {
    // The runs come newest first, so a run is passed over if a later one does its work again.
    const redone = new Set<string>();
    for await (const page of reader.since(scheduleId, sinceMs)) {
      for (const run of page.filter(({ spec }) => query.isVisible(spec))) {
        const { date = '', nominalMs } = run.firing ?? {};
        const time = query.hasSeveralTimes(scheduleId, date) ? nominalMs : date;
        const work = JSON.stringify([time, run.spec.inputs?.params?.map(({ value }) => value)]);
        if (redone.has(work)) continue;
        await query.pace();
        for (const use of usesOf(run, query)) runs.push(use);
        if (runs.length > MAX_FOUND_USES) return listed(runs, true);
        if (run.state === 'succeeded' || !FINAL_JOB_STATES.has(run.state)) redone.add(work);
      }
      examined += page.length;
      if (examined > MAX_EXAMINED_RUNS) return listed(runs, true);
    }
  }
  return listed(runs, false);
}

function listed(runs: WireDependentRun[], isSearchCut: boolean) {
  const keyOf = ({ usedDate, scheduleId, date, jobId }: WireDependentRun) =>
    `${usedDate} ${scheduleId} ${date} ${jobId}`;
  const keyed = runs.map((run) => ({ run, key: keyOf(run) }));
  keyed.sort((left, right) => (left.key < right.key ? -1 : 1));
  return {
    runs: keyed.slice(0, MAX_LISTED_RUNS).map(({ run }) => run),
    incomplete: isSearchCut || runs.length > MAX_LISTED_RUNS,
  };
}

/** Returns an entry for each of the query's days whose success a step of the run has seen. */
function usesOf({ jobId, state, spec, parts, firing }: JobRecord, query: UsedDaysQuery): WireDependentRun[] {
  const { scheduleId = '', date = '' } = firing ?? {};
  return (parts?.notes ?? []).flatMap(({ index, awaited, use }) => {
    if (awaited?.outcome === undefined || awaited.scheduleId !== query.scheduleId) return [];
    const { firstDate, lastDate } = rangeOfWait(awaited);
    if (lastDate < query.from || firstDate > query.through) return [];
    const step = stepsOf(spec)[index]?.name ?? '';
    // A step that went on as the first or by a signal may still have used some days of its range.
    const isUsed = (at: number) => (use?.days ? use.days[at] === DAY_LETTERS.used : awaited.outcome === 'succeeded');
    return datesFrom(firstDate, lastDate)
      .filter((usedDate, at) => usedDate >= query.from && usedDate <= query.through && isUsed(at))
      .map((usedDate) => ({ jobId, scheduleId, date, state: jobStates.toWire[state], step, usedDate }));
  });
}
