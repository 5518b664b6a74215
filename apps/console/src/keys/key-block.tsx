import type { Limit, QueueKey } from '../api/types.js';
import { LimitName } from '../limits/limit-name.js';
import { isPaused, pauseText } from '../limits/pause.js';
import type { Scope } from '../limits/scope.js';

/** The text for each value of a key's `blockedBy`. */
const BLOCK_TEXTS: Readonly<Record<string, string>> = {
  clusterFrozen: 'The cluster is frozen',
  keyPaused: 'Paused',
  keyFull: 'At its concurrency limit',
  keyRateLimited: 'At its rate limit',
  queuePaused: 'The queue is paused',
  queueReindexing: 'The queue is reindexing',
  queueFull: 'The queue is at its concurrency limit',
  rateLimited: 'The queue is at its rate limit',
  limitPaused: 'All keys are paused',
  limitFull: 'The total concurrency is used up',
  limitRateLimited: 'The total rate is used up',
};

interface Props {
  readonly scope: Scope;
  readonly entry: QueueKey;
  readonly limits: readonly Limit[];
}

/** Says what keeps a key's jobs from starting. The key's own pause is shown even if no job is ready. */
export function KeyBlock({ scope, entry, limits }: Props) {
  const { limitKey, blockedBy, blockingLimit, ready } = entry;
  if (isPaused(entry)) return <>{pauseText(entry)}</>;
  if (blockedBy === undefined) return ready > 0 ? <>No worker available</> : null;
  const text = BLOCK_TEXTS[blockedBy] ?? blockedBy;
  if (blockingLimit === undefined) {
    const isOfKeyInQueue = scope.kind === 'limit' && blockedBy.startsWith('key');
    return <>{isOfKeyInQueue ? `${text} in one of the queues` : text}</>;
  }
  if (scope.kind === 'limit' && scope.name === blockingLimit) return <>{text}</>;
  return (
    <span class="sentence">
      {text} in the limit <LimitName name={blockingLimit} limits={limits} findKey={limitKey} />
    </span>
  );
}
