import { path } from '../api/paths.js';
import type { Limit } from '../api/types.js';
import { Card, Facts, Loaded, Page } from '../components/layout.js';
import { KeyCards } from '../keys/key-cards.js';
import { useLive } from '../live/use-live.js';
import { emptyQueue, useQueues } from '../queues/load-queues.js';
import { QueueTable } from '../queues/queue-table.js';
import { number } from '../text/format.js';
import { LimitActions } from './limit-actions.js';
import { blockOfLimit, rateText, totalRateText } from './limit-text.js';
import { PauseBadge } from './pause-badge.js';
import { isPaused, pauseText } from './pause.js';
import { scopeOfLimit } from './scope.js';
import { useLimits } from './use-limits.js';

export function LimitPage({ name }: { name: string }) {
  const live = useLive<Limit>(path`/v1/limits/${name}`, ['queues', 'jobs'], { idleMs: 10_000 });
  const limit = live.data;
  return (
    <Page
      title={name}
      crumbs={[{ label: 'Limits', to: '/limits' }]}
      badge={limit && <PauseBadge pause={limit} />}
      actions={limit && <LimitActions limit={limit} />}
    >
      <Loaded from={live}>{(it) => <Details limit={it} />}</Loaded>
    </Page>
  );
}

function Details({ limit }: { limit: Limit }) {
  const scope = scopeOfLimit(limit);
  const queues = useQueues();
  // The limit's queues may be held back by other limits too.
  const limits = useLimits().data?.limits;
  return (
    <>
      {isPaused(limit) && <p class="note warn">{pauseText(limit)}</p>}
      <Card title="Now">
        <Standing limit={limit} />
      </Card>
      <Card title="Queues">
        <Loaded from={queues}>
          {(list) => (
            <QueueTable
              queues={scope.queues.map((name) => list.queues.find(({ queue }) => queue === name) ?? emptyQueue(name))}
              limits={limits}
            />
          )}
        </Loaded>
      </Card>
      <KeyCards scope={scope} limits={limits ?? []} />
    </>
  );
}

function Standing({ limit }: { limit: Limit }) {
  const { settings, running, ready, tokens, set } = limit;
  const isFull = blockOfLimit(limit) === 'concurrency';
  return (
    <div class="columns even">
      <Facts variant="figures" of={{ Running: number(running), Ready: number(ready) }} />
      <Facts
        of={{
          Concurrency: settings?.maxRunning
            ? `${number(settings.maxRunning)}${isFull ? '; all in use' : ''}`
            : 'no limit',
          'Limit per key': settings?.maxRunningPerKey ? `${number(settings.maxRunningPerKey)} at once` : 'no limit',
          Rate: totalRateText(settings?.rate, tokens),
          'Rate per key': settings?.ratePerKey && rateText(settings.ratePerKey),
          'Applied in set': set,
        }}
      />
    </div>
  );
}
