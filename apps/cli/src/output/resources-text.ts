import type { Resources } from '@synod/client';
import { formatSize } from '@synod/config';

/** Formats resources as `cpu=2, memory=512Mi`. Memory is rounded down to whole MiB. */
export function resourcesText(resources: Resources = {}): string {
  return Object.entries(resources)
    .map(([name, amount]) => `${name}=${name === 'memory' ? formatSize(amount - (amount % 2 ** 20)) : amount}`)
    .join(', ');
}
