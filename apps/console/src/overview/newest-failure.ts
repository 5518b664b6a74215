import { path } from '../api/paths.js';
import { ignoreRefusal } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { Job, JobList, ScheduleDay } from '../api/types.js';
import { readDays } from '../calendar/use-days.js';
import { toneOf } from '../components/tones.js';
import { isRepaired } from './is-repaired.js';

/** The search is limited, because each repaired failure costs a request. */
const FAILURES_PATH = '/v1/jobs?states=failed&states=expired&view=summary&pageSize=100';

type DayReader = (scheduleId: string, date: string) => Promise<ScheduleDay | undefined>;

/**
 * Finds the newest failed job that nobody has repaired. `jobId` is the newest failure according to the cluster's
 * statistics. If there is no such id, or the job has since been retried or repaired, the job list is searched instead.
 */
export async function newestFailure(jobId: string | undefined, stop: AbortSignal): Promise<Job | undefined> {
  const readDay = cachingDayReader(stop);
  const named = jobId ? await readJob(jobId, stop) : undefined;
  if (named !== undefined && (await needsAttention(named, readDay, stop))) return named;
  const { jobs } = await read<JobList>(FAILURES_PATH, stop);
  for (const job of jobs.toSorted((left, right) => Number(right.finishedAtMs) - Number(left.finishedAtMs))) {
    if (job.jobId !== jobId && (await needsAttention(job, readDay, stop))) return job;
  }
  return undefined;
}

async function needsAttention(job: Job, readDay: DayReader, stop: AbortSignal): Promise<boolean> {
  const { state, scheduleId, date } = job;
  if (toneOf(state) !== 'bad') return false;
  if (scheduleId === '' || date === undefined) return true;
  const day = await readDay(scheduleId, date);
  return day === undefined || !(await isRepaired(job, day, (jobId) => readJob(jobId, stop)));
}

function cachingDayReader(stop: AbortSignal): DayReader {
  const days = new Map<string, ScheduleDay | undefined>();
  return async (scheduleId, date) => {
    const key = `${scheduleId} ${date}`;
    if (!days.has(key)) {
      const calendar = await readDays(scheduleId, { from: date, through: date }, stop).catch(ignoreRefusal);
      days.set(key, calendar?.days[0]);
    }
    return days.get(key);
  };
}

function readJob(jobId: string, stop: AbortSignal): Promise<Job | undefined> {
  return read<Job>(path`/v1/jobs/${jobId}`, stop).catch(ignoreRefusal);
}
