import { phaseText } from '@synod/wire/display';
import type { Run } from '../api/types.js';
import { roughly } from '../text/durations.js';
import { pairs } from '../text/format.js';
import { hasEnded, detailedState, outdatedOf } from '../text/jobs.js';
import { dayOf, shortClockOf } from '../text/times.js';

/** The states that the letters of a step's history stand for. */
const STEP_STATES: Readonly<Record<string, string>> = {
  w: 'waiting',
  q: 'ready',
  a: 'awaitsApproval',
  o: 'awaitsRun',
  l: 'polling',
  r: 'running',
  s: 'succeeded',
  p: 'succeededWithFailures',
  f: 'failed',
  c: 'cancelled',
  k: 'skipped',
};

const DAY_AND_MONTH = new Intl.DateTimeFormat('en-GB', { timeZone: 'UTC', day: 'numeric', month: 'short' });

/** Decodes one letter of a step's history. Returns undefined if the run has no such step. */
export function stepStateOf(letter: string): string | undefined {
  return STEP_STATES[letter];
}

export function hasFailed({ state }: Run): boolean {
  return state === 'failed' || state === 'expired';
}

/** The state of a run's mark. A success that needs a repair is marked as outdated. */
export function runStateOf(run: Run): string | undefined {
  return run.state === 'succeeded' && run.outdated?.replaced === false ? 'outdated' : detailedState(run);
}

function dateOf({ date, nominalMs }: Run): string {
  return date ?? dayOf(nominalMs);
}

/** Sorts runs by the day and time that they are for, so that a backfilled run takes its day's place. */
export function inTimeOrder(runs: readonly Run[]): Run[] {
  return runs.toSorted(
    (left, right) =>
      dateOf(left).localeCompare(dateOf(right)) ||
      Number(left.nominalMs) - Number(right.nominalMs) ||
      (left.jobId < right.jobId ? -1 : 1),
  );
}

/** Names a run by its time, and by the day that it is for if that is another day. */
export function runName(run: Run): string {
  const day = dayOf(run.nominalMs);
  const time = `${day} ${shortClockOf(run.nominalMs)}`;
  return dateOf(run) === day ? time : `${dateOf(run)} (${time})`;
}

/** Describes a run in one line, such as `2026-12-20 02:00: failed at load, 3 min, region=eu`. */
export function runSummary(run: Run): string {
  const outcome =
    hasFailed(run) && run.failedStep ? `failed at ${run.failedStep}` : phaseText(detailedState(run) ?? '');
  const details = [outcome, run.durationMs && roughly(run.durationMs), pairs(run.params), outdatedOf(run)];
  return `${runName(run)}: ${details.filter(Boolean).join(', ')}`;
}

/** How long a run took, or has been running at `nowMs`. Undefined if it never started. */
export function elapsedMs(run: Run, nowMs: number): number | undefined {
  if (run.durationMs !== undefined) return Number(run.durationMs);
  return run.startedAtMs === undefined || hasEnded(run) ? undefined : Math.max(0, nowMs - Number(run.startedAtMs));
}

/**
 * Labels runs that are in time order. Runs of about one a day get the day that they are for. More frequent runs get
 * their time of day, except for the first run of each day.
 */
export function axisLabels(runs: readonly Run[]): string[] {
  const shortDate = (date: string) => DAY_AND_MONTH.format(Date.parse(date));
  const dates = runs.map(dateOf);
  if (2 * new Set(dates).size > runs.length) return dates.map(shortDate);
  const days = runs.map(({ nominalMs }) => dayOf(nominalMs));
  return runs.map(({ nominalMs }, index) =>
    days[index] === days[index - 1] ? shortClockOf(nominalMs) : shortDate(dayOf(nominalMs)),
  );
}
