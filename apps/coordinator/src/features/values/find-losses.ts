import { buffer } from 'node:stream/consumers';
import type { StoredValue, ValuesView } from '@synod/jobs';
import type { ValueStore } from '@synod/value-store';
import { readValue } from './read-value.js';

/** How many objects one upload checks at a time. */
const PARALLEL_READS = 8;

type Reader = Pick<ValueStore, 'read'>;

/**
 * Reads those of the values that the cluster already has. Returns the object of each one that is missing or damaged, by
 * the value's hash. The state keeps a value's earlier object, so an uploader must not be told "stored" if that is lost.
 */
export async function findLosses(
  store: Reader,
  values: Pick<ValuesView, 'find'>,
  hashes: readonly string[],
): Promise<Map<string, string>> {
  const byObject = new Map<string, Map<string, StoredValue>>();
  for (const sha256 of hashes) {
    const value = values.find(sha256);
    if (value === undefined) continue;
    const group = byObject.get(value.object) ?? new Map<string, StoredValue>();
    byObject.set(value.object, group.set(sha256, value));
  }

  const losses = new Map<string, string>();
  async function check(group: ReadonlyMap<string, StoredValue>): Promise<void> {
    const reader = group.size === 1 ? store : readingOnce(store);
    for (const [sha256, value] of group) {
      if ((await readValue(reader, sha256, value, () => undefined)) !== undefined) losses.set(sha256, value.object);
    }
  }
  const groups = [...byObject.values()];
  while (groups.length > 0) await Promise.all(groups.splice(0, PARALLEL_READS).map(check));
  return losses;
}

/** Serves all reads of one shared object, which is small, from a single request to the store. */
function readingOnce(store: Reader): Reader {
  let whole: Promise<Buffer> | undefined;
  return {
    async *read(key, range) {
      whole ??= buffer(store.read(key));
      yield (await whole).subarray(range?.offset, range && range.offset + range.sizeBytes);
    },
  };
}
