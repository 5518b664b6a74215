// `getFlow` asks for a parent's children, and then for each of them at once. Those lookups share their requests.
import type { Job } from '../../index.js';
import { isVisible } from '../jobs/find.js';
import { isPrefetched, stateOf } from '../jobs/json.js';
import { Recent } from '../recent.js';
import type { Scope } from '../scope.js';
import { fetchDependencies, type Dependency } from './children.js';

const fetchers = new Recent<() => Promise<Job | undefined>>();

/** Notes a parent's children just before a call returns their keys. Only those that are then looked up are fetched. */
export function noteChildren(scope: Scope, children: readonly Dependency[]): void {
  const wanted: Dependency[] = [];
  let fetching: Promise<ReadonlyMap<string, Job>> | undefined;
  async function fetchWanted() {
    await new Promise((resolve) => process.nextTick(resolve));
    return new Map((await fetchDependencies(scope, wanted)).map(({ step, job }) => [step, job]));
  }
  for (const child of children) {
    fetchers.set(scope.client, child.key, async () => {
      wanted.push(child);
      return (await (fetching ??= fetchWanted())).get(child.step);
    });
  }
}

/** Returns the job with this BullMQ key, if it has just been noted and its record needs no further read. */
export async function findNotedChild(scope: Scope, key: string): Promise<Job | undefined> {
  const job = await fetchers.get(scope.client, key)?.();
  return job && isVisible(scope, job) && stateOf(job) !== 'active' && !isPrefetched(job) ? job : undefined;
}
