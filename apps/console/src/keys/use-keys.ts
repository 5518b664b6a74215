import { withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { QueueKey, QueueKeyList } from '../api/types.js';
import { apiPathOf, type Scope } from '../limits/scope.js';
import { useLive, type Live } from '../live/use-live.js';

const PAGE_SIZE = 20;

/** Whether any key of a queue has a pause or its own limits. Undefined until that is known. */
export function useHasConfiguredKeys(scope: Scope): boolean | undefined {
  // A queue stores settings for its keys only while it has `maxRunningPerKey`.
  const storesKeys = scope.maxRunningPerKey !== undefined;
  const url = withQuery(`${apiPathOf(scope)}/keys`, { pageSize: 1 });
  const { data } = useLive<QueueKeyList>(storesKeys ? url : undefined, ['queues'], { idleMs: 10_000 });
  return storesKeys ? data && data.configured.length > 0 : false;
}

/** Loads one page of a scope's keys. An undefined `pageToken` loads nothing. */
export function useKeys(scope: Scope, search: string, pageToken: string | undefined): Live<QueueKeyList> {
  const url = withQuery(`${apiPathOf(scope)}/keys`, { search, pageSize: PAGE_SIZE, pageToken });
  const load = async (stop: AbortSignal) => {
    const list = await read<QueueKeyList>(url, stop);
    if (search === '' || pageToken !== '' || list.busiest.some(({ limitKey }) => limitKey === search)) return list;
    // A key without jobs is in no list. To let the user pause it, the searched text is added as a key. It comes last,
    // because the text is often only a part of the key that the user wants.
    const { key } = await read<{ key: QueueKey }>(withQuery(`${apiPathOf(scope)}/key`, { limitKey: search }), stop);
    return { ...list, busiest: [...list.busiest, key] };
  };
  return useLive(pageToken === undefined ? undefined : url, ['queues', 'jobs'], { idleMs: 10_000, load });
}
