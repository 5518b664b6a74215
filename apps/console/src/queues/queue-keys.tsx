import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Queue, QueueKeyList } from '../api/types.js';
import { Card, Loaded } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { here, parameter } from '../shell/router.js';
import { KeyTable } from './key-table.js';

const PAGE_SIZE = 20;

/** Two cards: the queue's limit keys with the most jobs, and a page of those that are paused or have their own limits. */
export function QueueKeys({ queue }: { queue: Queue }) {
  const afterKey = parameter('afterKey');
  const firstPage = useKeys(queue.queue, '');
  // Only the first page has the busiest keys, so a later page is loaded in addition to it.
  const laterPage = useKeys(queue.queue, afterKey || undefined);
  const hasConfiguredKeys = afterKey !== '' || Boolean(firstPage.data?.configured.length);
  return (
    <>
      <Card title="Busiest keys">
        <Loaded from={firstPage}>
          {({ busiest, partial }) => (
            <KeyTable
              label="Busiest keys"
              queue={queue}
              keys={busiest}
              partial={partial}
              empty="No running or ready job has a limit key."
            />
          )}
        </Loaded>
      </Card>
      {hasConfiguredKeys && (
        <Card title="Keys with a pause or their own limits">
          <Loaded from={afterKey ? laterPage : firstPage}>
            {({ configured, partial, nextPageToken }) => (
              <>
                <KeyTable
                  label="Keys with a pause or their own limits"
                  queue={queue}
                  keys={configured}
                  partial={partial}
                  empty="There are no further keys."
                />
                {(afterKey || nextPageToken) && (
                  <div class="row centred">
                    {afterKey && pageLink('First keys', '')}
                    {nextPageToken && pageLink('Further keys', nextPageToken)}
                  </div>
                )}
              </>
            )}
          </Loaded>
        </Card>
      )}
    </>
  );
}

/** Loads one page of a queue's keys. An undefined `pageToken` loads nothing. */
function useKeys(queue: string, pageToken: string | undefined) {
  const url = withQuery(path`/v1/queues/${queue}/keys`, { pageSize: PAGE_SIZE, pageToken });
  return useLive(pageToken === undefined ? undefined : url, ['queues', 'jobs'], {
    idleMs: 10_000,
    load: (stop) => read<QueueKeyList>(url, stop),
  });
}

function pageLink(text: string, afterKey: string) {
  return (
    <a class="button" href={withBase(here({ afterKey }))}>
      {text}
    </a>
  );
}
