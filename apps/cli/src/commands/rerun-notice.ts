import { isFinal, SynodClientError } from '@synod/client';
import type { DependentRun, DependentsQuery, Job, JobSelection } from '@synod/client';
import type { CliSession } from '../session/session.js';

const MAX_LISTED_RUNS = 20;
/** How many of the jobs that a bulk retry selects are looked at, newest first. */
const MAX_EXAMINED_JOBS = 10_000;

/** The runs that have used days of a schedule, which are about to run again. */
export interface UsedDays {
  readonly scheduleId: string;
  readonly runs: readonly DependentRun[];
  readonly incomplete: boolean;
}

/**
 * Finds the runs that have used days of a schedule. Call it before those days run again, because afterwards a run may
 * have used the new outcome. Returns undefined if the cluster is too old, or refuses the request. The command's own
 * request then reports what is wrong.
 */
export async function findUsedDays(
  { client }: CliSession,
  scheduleId: string,
  days: DependentsQuery,
): Promise<UsedDays | undefined> {
  try {
    return { scheduleId, ...(await client.schedules.dependents(scheduleId, days)) };
  } catch (error) {
    const isAnswer = error instanceof SynodClientError && !['unavailable', 'deadlineExceeded'].includes(error.code);
    if (isAnswer) return undefined;
    throw error;
  }
}

/** Like {@link findUsedDays}, for the day of a finished run, or of the run that a finished step belongs to. */
export async function findUsedDayOf(session: CliSession, job: Job): Promise<UsedDays | undefined> {
  const { scheduleId, date, state } = job;
  if (!scheduleId || date === undefined || !isFinal(state)) return undefined;
  return findUsedDays(session, scheduleId, { from: date });
}

/** Like {@link findUsedDays}, for each schedule whose successful runs a bulk retry selects. */
export async function findUsedDaysOfRetry(session: CliSession, selection: JobSelection): Promise<UsedDays[]> {
  const found: UsedDays[] = [];
  for (const [scheduleId, dates] of await successfulDaysIn(session, selection)) {
    const inOrder = [...dates].sort();
    const used = await findUsedDays(session, scheduleId, { from: inOrder[0], through: inOrder.at(-1) });
    if (used !== undefined) found.push({ ...used, runs: used.runs.filter(({ usedDate }) => dates.has(usedDate)) });
  }
  return found;
}

/** Returns the dates of the selected runs that have succeeded, by schedule. */
async function successfulDaysIn(
  { client }: CliSession,
  { filter, jobIds }: JobSelection,
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const days = new Map<string, Set<string>>();
  if (!filter?.states?.includes('succeeded')) return days;
  const selectedIds = jobIds && new Set(jobIds);
  let examined = 0;
  for await (const { jobId, scheduleId, date } of client.list({ ...filter, states: ['succeeded'] })) {
    if (scheduleId && date !== undefined && (selectedIds?.has(jobId) ?? true)) {
      days.set(scheduleId, (days.get(scheduleId) ?? new Set<string>()).add(date));
    }
    examined += 1;
    if (examined === MAX_EXAMINED_JOBS) break;
  }
  return days;
}

/** Lists the runs on stderr, each with the command that repeats it. */
export function noteUsedDays(session: CliSession, used: UsedDays | undefined): void {
  if (used === undefined) return;
  const { scheduleId, runs, incomplete } = used;
  if (runs.length > 0) session.note(`these runs have used an earlier run of ${scheduleId}, and don't run again:`);
  for (const run of runs.slice(0, MAX_LISTED_RUNS)) session.note(dependentRunText(run));
  if (runs.length > MAX_LISTED_RUNS) {
    const days = `--from ${runs[0]?.usedDate} --through ${runs.at(-1)?.usedDate}`;
    session.note(`and ${runs.length - MAX_LISTED_RUNS} more; see: synod schedule dependents ${scheduleId} ${days}`);
  }
  if (incomplete) session.note(`too many runs wait for ${scheduleId} to name all that have used it`);
}

/** Describes a run that has used a day, and says how to repeat it. */
export function dependentRunText({ jobId, scheduleId, date, state, step, usedDate }: DependentRun): string {
  const when = isFinal(state) ? 'to repeat it' : 'to repeat it once it has finished';
  return `${scheduleId} for ${date} (${state}) used ${usedDate}; ${when}: synod workflow retry ${jobId} --from ${step}`;
}
