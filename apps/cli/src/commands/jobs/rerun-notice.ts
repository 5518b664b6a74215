import { isFinal, SynodClientError } from '@synod/client';
import type { Dependents, Job, JobSelection } from '@synod/client';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

/** How many of the jobs that a bulk retry selects are looked at, newest first. */
const MAX_EXAMINED_JOBS = 10_000;

const DAY_MS = 86_400_000;

/** Days of a schedule that are about to run again, with the runs that have used them. */
export interface UsedDays extends Dependents {
  readonly scheduleId: string;
  readonly from: string;
  readonly through: string;
  /** True if some days between the first and the last don't run again. */
  readonly hasGaps?: boolean;
}

/**
 * Finds the runs that have used days of a schedule. Call it before those days run again, because afterwards a run may
 * have used the new outcome. Returns undefined if the cluster refuses the request. The command's own
 * request then reports what is wrong.
 */
export async function findUsedDays(
  { client }: CliSession,
  scheduleId: string,
  from: string,
  through = from,
): Promise<UsedDays | undefined> {
  try {
    return { scheduleId, from, through, ...(await client.schedules.dependents(scheduleId, { from, through })) };
  } catch (error) {
    const isAnswer = error instanceof SynodClientError && !['unavailable', 'deadlineExceeded'].includes(error.code);
    if (isAnswer) return undefined;
    throw error;
  }
}

/** Like {@link findUsedDays}, for the day of a finished run, or of the run that a finished step belongs to. */
export async function findUsedDayOf(session: CliSession, job: Job): Promise<UsedDays | undefined> {
  const { scheduleId, date, state, notCounted } = job;
  if (!scheduleId || date === undefined || !isFinal(state) || notCounted !== undefined) return undefined;
  return findUsedDays(session, scheduleId, date);
}

/** Like {@link findUsedDays}, for each schedule whose successful runs a bulk retry selects. */
export async function findUsedDaysOfRetry(session: CliSession, selection: JobSelection): Promise<UsedDays[]> {
  const found: UsedDays[] = [];
  for (const [scheduleId, dates] of await successfulDaysIn(session, selection)) {
    const [from = '', ...later] = [...dates].sort();
    const through = later.at(-1) ?? from;
    const used = await findUsedDays(session, scheduleId, from, through);
    const hasGaps = Date.parse(through) - Date.parse(from) > later.length * DAY_MS;
    if (used !== undefined) found.push({ ...used, hasGaps });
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

export function hasUsers(used: UsedDays | undefined): used is UsedDays {
  return used !== undefined && (used.downstreamRuns !== undefined || used.runs.length > 0);
}

/** Says on stderr how many runs become outdated, and how to repeat them without running the days once more. */
export function noteUsedDays(session: CliSession, used: UsedDays | undefined): void {
  if (!hasUsers(used)) return;
  const { scheduleId, from, through, downstreamRuns, hasGaps } = used;
  const days = `${scheduleId} --from ${from} --through ${through}`;
  if (downstreamRuns === undefined) {
    // The cluster has no record of these uses, for example because an earlier release has run them.
    session.note(`runs that have used the earlier outcome don't run again; see: synod schedule dependents ${days}`);
    return;
  }
  const runs = `${hasGaps ? 'up to ' : ''}${counted(downstreamRuns, 'run becomes', 'runs become')}`;
  session.note(`${runs} outdated; to repair that: synod schedule backfill ${days} --missing --downstream`);
}
