import { withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { Schedule, ScheduleList } from '../api/types.js';
import type { Pace } from '../live/pacer.js';
import { useLive, type Live } from '../live/use-live.js';

/**
 * Loads all schedules, or all of one queue, and not just the first page. The console points out overdue schedules, and
 * those can be on any page.
 */
export function useSchedules(pace: Partial<Pace> = {}, queue = ''): Live<Schedule[]> {
  return useLive(`schedules ${queue}`, ['schedules'], { ...pace, load: (stop) => loadAll(queue, stop) });
}

async function loadAll(queue: string, stop: AbortSignal): Promise<Schedule[]> {
  const all: Schedule[] = [];
  let pageToken = '';
  do {
    const page = await read<ScheduleList>(withQuery('/v1/schedules', { queue, pageSize: 1_000, pageToken }), stop);
    all.push(...page.schedules);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return all;
}
