import type { JobsView } from '@synod/jobs';
import type { GroupTotal } from '@synod/storage';
import { parseGroup } from './history-groups.js';

/**
 * Whether a history with these groups has every job that ever left the replicated state. This tells a young cluster
 * from an old one whose earlier version dropped jobs without noting it. In doubt, the answer is false.
 */
export function holdsAllJobs(
  groups: Iterable<readonly [group: string, total: GroupTotal]>,
  retired: JobsView['retiredCounts'],
): boolean {
  let succeeded = 0;
  let succeededChildren = 0;
  let others = 0;
  for (const [name, { jobs }] of groups) {
    const { outcome, kind } = parseGroup(name);
    if (outcome !== 'succeeded') others += jobs;
    else if (kind === 'child') succeededChildren += jobs;
    else succeeded += jobs;
  }
  // The state counts child jobs only below feature level 10.
  const hasSucceeded = retired.succeeded === succeeded || retired.succeeded === succeeded + succeededChildren;
  return hasSucceeded && others >= retired.cancelled;
}
