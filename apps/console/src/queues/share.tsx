import type { Queue } from '../api/types.js';
import { percent } from '../text/format.js';

/** A bar for the share of the cluster that a queue uses, with a tick at the share that its weight entitles it to. */
export function Share({ share = 0, fairShare = 0, settings, running, ready }: Queue) {
  const weight = settings?.weight ?? 1;
  if (running + ready === 0) return <small>Idle, weight {weight}</small>;
  return (
    <div class="share">
      <div class="share-bar">
        <i class="busy" style={{ width: `${100 * Math.min(1, share)}%` }} />
        <i class="share-tick" style={{ left: `${100 * fairShare}%` }} />
      </div>
      <small>
        Uses {percent(share)}; fair share at weight {weight} is {percent(fairShare)}
      </small>
    </div>
  );
}
