import { parseObjectName } from '@synod/jobs';
import type { StoreTraces } from '@synod/jobs';
import type { ValueStore } from '@synod/value-store';

/** What some folders of the store hold, including unfinished uploads. */
export interface Inventory extends Pick<StoreTraces, 'lastObjects'> {
  readonly objects: number;
}

export async function takeInventory(store: ValueStore, folders: readonly string[]): Promise<Inventory> {
  const lastIds = new Map<string, number>();
  let objects = 0;
  // The uploads come first, so that one that is completed meanwhile is not missed.
  for (const listing of folders.flatMap((folder) => [store.listUploads(folder), store.list(folder)])) {
    for await (const { key } of listing) {
      const place = parseObjectName(key);
      if (place === undefined) continue;
      objects += 1;
      lastIds.set(place.folder, Math.max(lastIds.get(place.folder) ?? 0, place.objectId));
    }
  }
  return { objects, lastObjects: Array.from(lastIds, ([folder, objectId]) => ({ folder, objectId })) };
}

/** Returns the folders that have gained objects. A cluster numbers its objects in rising order. */
export function grownFolders(before: Pick<Inventory, 'lastObjects'>, after: Inventory): string[] {
  const lastIds = new Map(before.lastObjects.map(({ folder, objectId }) => [folder, objectId]));
  return after.lastObjects
    .filter(({ folder, objectId }) => objectId > (lastIds.get(folder) ?? 0))
    .map(({ folder }) => folder);
}
