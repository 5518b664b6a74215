import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { KeyListing } from '@synod/contracts';
import { KEY_SHARDS } from '@synod/jobs';
import type { JobCounts, KeyLoad, QueueKeyRecord } from '@synod/jobs';
import type { WireQueueKeyInput } from '@synod/wire';
import type { History } from '../../kernel/history/history.js';

const MAX_BUSIEST_KEYS = 20;

export type KeyFilter = (limitKey: string) => boolean;

/** The limit keys of a queue or of a named limit. */
export interface ListedKeys {
  /** Whether the counts may be too low. */
  readonly partial: boolean;
  withoutKey(): JobCounts;
  of(limitKey: string): KeyLoad;
  busiest(limit: number, matches: KeyFilter): Promise<KeyLoad[]>;
  /** Yields the keys that have settings, in order. */
  configured(): Iterable<string>;
  settingsOf(limitKey: string): Pick<QueueKeyRecord, 'paused' | 'pausedUntilMs'>;
  toWire(limitKey: string): WireQueueKeyInput;
}

/** Returns one page of a listing of keys. */
export async function listKeys(keys: ListedKeys, listing: KeyListing, timeSlices: History['timeSlices']) {
  const { pageSize, afterKey, search, paused } = listing;
  const lowerCase = search.toLowerCase();
  const matches: KeyFilter = search === '' ? () => true : (limitKey) => limitKey.toLowerCase().includes(lowerCase);
  const toWire = async (limitKeys: readonly string[]) => {
    const shown: WireQueueKeyInput[] = [];
    for (const limitKey of limitKeys) shown.push(await timeSlices.run(() => keys.toWire(limitKey)));
    return shown;
  };
  const isFirstPage = afterKey === '';
  const busiest = isFirstPage && !paused ? await busiestKeys(keys, search, matches) : [];
  const configured: string[] = [];
  for (const limitKey of keys.configured()) {
    if (limitKey > afterKey && matches(limitKey) && (!paused || isPaused(keys, limitKey))) configured.push(limitKey);
    if (configured.length > pageSize) break;
  }
  return {
    busiest: await toWire(busiest),
    configured: await toWire(configured.slice(0, pageSize)),
    nextPageToken: configured.length > pageSize ? configured[pageSize - 1] : '',
    partial: keys.partial,
    ...(isFirstPage && { withoutKey: keys.withoutKey() }),
  };
}

function isPaused(keys: ListedKeys, limitKey: string): boolean {
  const { paused, pausedUntilMs } = keys.settingsOf(limitKey);
  return paused || pausedUntilMs !== undefined;
}

/** A key that equals the search comes first, because a key such as `7` is part of many busier keys. */
async function busiestKeys(keys: ListedKeys, search: string, matches: KeyFilter): Promise<string[]> {
  const busiest = await keys.busiest(MAX_BUSIEST_KEYS, (limitKey) => limitKey !== search && matches(limitKey));
  const exact = keys.of(search);
  return [...(exact.ready + exact.running > 0 ? [exact] : []), ...busiest].map(({ limitKey }) => limitKey);
}

/**
 * Finds the `limit` keys with the most running and ready jobs, among `known` and the keys of all shards. Other requests
 * are answered between two shards.
 */
export async function findBusiest(
  limit: number,
  known: readonly KeyLoad[],
  loadsOfShard: (shard: number) => readonly KeyLoad[],
): Promise<KeyLoad[]> {
  let busiest = known.toSorted(busiestFirst).slice(0, limit);
  for (let shard = 0; shard < KEY_SHARDS; shard += 1) {
    const last = busiest[limit - 1];
    const busier = loadsOfShard(shard).filter((load) => !last || busiestFirst(load, last) < 0);
    const byKey = new Map([...busiest, ...busier].map((load) => [load.limitKey, load]));
    busiest = [...byKey.values()].sort(busiestFirst).slice(0, limit);
    await yieldToEventLoop();
  }
  return busiest;
}

function busiestFirst(left: KeyLoad, right: KeyLoad): number {
  return right.running + right.ready - (left.running + left.ready) || (left.limitKey < right.limitKey ? -1 : 1);
}
