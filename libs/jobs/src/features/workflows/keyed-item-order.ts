// Chooses which item gets a job next, in a step whose items have keys of their own. In the order of the list, the items
// of a paused or busy key could take all places that `maxRunning` or the backlog allows, and hold up the other keys.
import type { JobsState } from '../../model/jobs-state.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { keyFromItem } from '../../services/parameters/limit-key-paths.js';
import type { FoundKey } from '../../services/parameters/limit-key-paths.js';
import { freePlaces } from './item-places.js';

export interface KeyedItem {
  readonly index: number;
  readonly key: FoundKey;
}

/** The keys of each list of items. The step reads them whenever it advances, and the cache never affects a decision. */
const keysOfItems = new WeakMap<readonly string[], { readonly path: string; readonly keys: readonly FoundKey[] }>();

/**
 * Yields the items that should get a job now. The caller creates each job before it asks for the next item, and may stop
 * at any time. The items of one key keep their order.
 *
 * 1. The items that don't have to wait for their key.
 * 2. One item of each other key, so that the step gets in line with that key's other jobs.
 * 3. All other items, unless the step has a `maxRunning`.
 *
 * Returns true if a paused key was left without an item, so that no child job will tell the step when it is resumed.
 */
export function* keyedItemsInOrder(state: JobsState, step: ParentEntry): Generator<KeyedItem, boolean> {
  const { spec } = step;
  const firstOfBlockedKey = new Map<string, KeyedItem>();
  for (const item of waitingItems(step)) {
    const { key } = item;
    if ('problem' in key) yield item;
    else if (firstOfBlockedKey.has(key.limitKey)) continue;
    else if (state.queues.keyStatus(spec.queue, key.limitKey) === 'open') yield item;
    else firstOfBlockedKey.set(key.limitKey, item);
  }

  const isPaused = (limitKey: string): boolean => state.queues.keyStatus(spec.queue, limitKey) === 'paused';
  const inLine = keysOfParkedItems(state, step);
  const notInLine = [...firstOfBlockedKey].filter(([limitKey]) => !inLine.has(limitKey));
  for (const [limitKey, item] of notInLine) if (!isPaused(limitKey)) yield item;

  const maxRunning = spec.array?.maxRunning ?? 0;
  if (maxRunning === 0) {
    yield* waitingItems(step);
    return false;
  }
  // A paused key gets a place only if no other key could want that place.
  const paused = notInLine.filter(([limitKey]) => isPaused(limitKey));
  const arePlacesSpare = paused.length <= freePlaces(state, step) && [...firstOfBlockedKey.keys()].every(isPaused);
  if (!arePlacesSpare) return paused.length > 0;
  for (const [, item] of paused) yield item;
  return false;
}

function* waitingItems(step: ParentEntry): Generator<KeyedItem> {
  const { states } = step.parts;
  if (states.counts.waiting === 0) return;
  const keys = keysOf(step);
  for (let index = states.firstWaiting(); index < states.size; index += 1) {
    if (states.get(index) === 'waiting') yield { index, key: keys[index] as FoundKey };
  }
}

function keysOf({ parts: { items }, spec: { limitKeyFrom: path = '' } }: ParentEntry): readonly FoundKey[] {
  const known = keysOfItems.get(items);
  if (known?.path === path) return known.keys;
  const keys = items.map((item) => keyFromItem(path, item));
  keysOfItems.set(items, { path, keys });
  return keys;
}

function keysOfParkedItems(state: JobsState, { parts }: ParentEntry): ReadonlySet<string | undefined> {
  const parked = [...parts.live.values()].filter((job) => state.queues.isParked(job));
  return new Set(parked.map((job) => job.terms.limitKey));
}
