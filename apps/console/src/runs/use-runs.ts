import { useRef } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { RecentRuns, RunList } from '../api/types.js';
import { useDebounced } from '../components/fields.js';
import { useLive, type Live } from '../live/use-live.js';

/** Loads one page of an existing schedule's runs. The first page has the empty token. Undefined loads nothing. */
export function useRuns(scheduleId: string, pageToken: string | undefined): Live<RunList> {
  const at = withQuery(path`/v1/schedules/${scheduleId}/runs`, { pageToken });
  return useLive(pageToken === undefined ? undefined : at, ['schedules', 'jobs'], {
    load: (stop) => read<RunList>(at, stop),
  });
}

/** Loads the last runs of at most 100 schedules. When the ids change, the old result stays until the new one is in. */
export function useRecentRuns(ids: readonly string[]): Live<RecentRuns> {
  const scheduleIds = useDebounced(ids);
  const { data, error } = useLive(`recent runs ${scheduleIds.join()}`, ['schedules', 'jobs'], {
    busyMs: 10_000,
    load: (stop) => read<RecentRuns>('/v1/schedules:recentRuns', stop, { scheduleIds }),
  });
  const latest = useRef(data);
  if (data !== undefined || error !== undefined) latest.current = data;
  return { data: latest.current, error };
}
