import type { Limit, Queue } from '../api/types.js';
import { NewestJobs } from '../jobs/job-table.js';
import { KeyCards } from '../keys/key-cards.js';
import { LimitName } from '../limits/limit-name.js';
import { rateText, totalRateText } from '../limits/limit-text.js';
import { PauseBadge } from '../limits/pause-badge.js';
import { isPaused, pauseText } from '../limits/pause.js';
import { limitsAround, scopeOfQueue } from '../limits/scope.js';
import { useLimits } from '../limits/use-limits.js';
import { Rates, useStats } from '../overview/rates.js';
import { Card, Facts, Loaded, Page } from '../components/layout.js';
import { LinkTo, Separated } from '../components/marks.js';
import { POLICIES } from '../placement/policies.js';
import { parameter } from '../shell/router.js';
import { exactly, roughly } from '../text/durations.js';
import { number } from '../text/format.js';
import { useQueue } from './load-queues.js';
import { QueueActions } from './queue-actions.js';
import { QueueExplanationCard } from './queue-explanation.js';
import { Share } from './share.js';

export function QueuePage({ name }: { name: string }) {
  const live = useQueue(name);
  const stats = useStats(name);
  const queue = live.data;
  const limits = useLimits(Boolean(queue?.limits.length)).data?.limits ?? [];
  const pausedLimits = queue ? limitsAround(scopeOfQueue(queue), limits).filter(isPaused) : [];
  return (
    <Page
      title={name}
      crumbs={[{ label: 'Queues', to: '/queues' }]}
      badge={queue && <PauseBadge pause={queue} />}
      actions={queue && <QueueActions queue={queue} />}
    >
      {queue && isPaused(queue) && <p class="note warn">{pauseText(queue)}</p>}
      {pausedLimits.map((limit) => (
        <p key={limit.name} class="note warn">
          Its limit <LinkTo section="limits" id={limit.name} /> {pauseText(limit, 'is paused')}
        </p>
      ))}
      <div class="columns even">
        <Card title="Now">
          <Loaded from={live}>{(it) => <Standing queue={it} limits={limits} />}</Loaded>
        </Card>
        <Rates stats={stats} />
      </div>
      {queue && <QueueExplanationCard queue={queue} limits={limits} />}
      {queue && <KeyCards scope={scopeOfQueue(queue)} limits={limits} />}
      <NewestJobs filter={{ queue: name, childJobs: parameter('childJobs') }} />
    </Page>
  );
}

function Standing({ queue: it, limits }: { queue: Queue; limits: readonly Limit[] }) {
  const { settings } = it;
  const keyRate = settings?.ratePerKey;
  return (
    <>
      <Facts
        variant="figures"
        of={{
          Running: number(it.running),
          Ready: number(it.ready),
          Waiting: number(it.waiting),
          'Dead letters': number(it.deadLetters),
        }}
      />
      <Facts
        of={{
          Share: it.share !== undefined && <Share {...it} />,
          'Oldest ready': it.oldestReadyMs && roughly(it.oldestReadyMs),
          'Wait for their key': it.waitingForKey > 0 && `${number(it.waitingForKey)} of the ready jobs`,
          Concurrency: settings?.maxRunning || 'no limit',
          'Limit per key': settings?.maxRunningPerKey ? `${settings.maxRunningPerKey} at once` : 'no limit',
          Rate: totalRateText(settings?.rate ?? settings?.defaultRate, it.tokens),
          'Rate per key': keyRate && rateText(keyRate),
          'Named limits': it.limits.length > 0 && (
            <Separated items={it.limits}>{(name) => <LimitName name={name} limits={limits} />}</Separated>
          ),
          'Order of keys': settings?.fair && 'they take turns',
          'Priority cap': settings?.maxPriority?.toString(),
          'Keep succeeded': settings?.keepSucceededMs && exactly(settings.keepSucceededMs),
          'Keep failed': settings?.keepFailedMs && exactly(settings.keepFailedMs),
          'Succeeded jobs to keep': settings?.keepSucceededJobs?.toString(),
          'Failed jobs to keep': settings?.keepFailedJobs?.toString(),
          Unfinished:
            settings?.maxUnfinished && `${number(it.unfinished ?? 0)} of at most ${number(settings.maxUnfinished)}`,
          Placement: POLICIES[settings?.placement ?? 'leastLoaded'],
        }}
      />
    </>
  );
}
