import type { ClusterStatus } from '@synod/client';
import type { Paint } from './colours.js';
import { localTime } from './times.js';

const USES: Readonly<Record<string, string>> = {
  taskStore: 'finished jobs',
  recordCache: 'cache of finished jobs',
  nodeStore: 'discovery',
};

/**
 * Formats the health of external stores, such as Consul, for `cluster status`. Members that report the same health for
 * a store share one line. Empty if there are no external stores.
 */
export function storesText({ members }: ClusterStatus, paint: Paint): string {
  const lines = new Map<string, string[]>();
  for (const { id, stores } of members) {
    for (const { use, place, problem, sinceMs } of stores) {
      const since = sinceMs === undefined ? '' : `, since ${localTime(sinceMs)}`;
      const state = problem === '' ? 'ok' : paint('red', `${problem}${since}`);
      const line = `${place} (${USES[use] ?? use}): ${state}`;
      lines.set(line, [...(lines.get(line) ?? []), id]);
    }
  }
  return [...lines].map(([line, ids]) => `\nstore:   ${line} [${ids.join(', ')}]`).join('');
}
