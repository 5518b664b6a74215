import type { JobsState } from '../../model/jobs-state.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import { objectName, parseObjectName } from '../../model/records/values/value-store.js';
import type { StoreTraces, Uploader } from '../../model/records/values/value-store.js';
import type { ValueCensus } from '../../model/tables/values/value-census.js';
import { isUploadedBy } from './uploaders.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { refuseExpiredValues } from './check-specs.js';

export interface ValueStoreSettings {
  /** The name of the marker object that identifies the store. */
  readonly marker: string;
  /** True if a majority of the voters can use the store. */
  readonly available: boolean;
  readonly budgetBytes: number;
  readonly keepForMs: number;
  /** The folder that new objects go to. Undefined after a restore or a recovery, until the next `setValueStore`. */
  readonly folder: string | undefined;
  /** The other folders in which the cluster may delete, once their retention is over. */
  readonly adoptedFolders: readonly string[];
}

/** The retention of the adopted folders. */
export interface AdoptedRetention {
  /** When it started, by the values' clock. */
  readonly sinceMs: number;
  readonly traces: StoreTraces;
  readonly isOver: boolean;
}

export interface StoredValue {
  /** The name of the value's object in the store. */
  readonly object: string;
  /** Where the value starts, if its object holds other values too. */
  readonly offset?: number;
  readonly sizeBytes: number;
  /** The key with which the value is encrypted, if it is. It must never be shown or logged. */
  readonly encryptionKey: string | undefined;
}

export interface ValueUsage {
  readonly count: number;
  /** The number of uploads in progress. */
  readonly uploads: number;
  /** What the values and the uploads take from the budget. */
  readonly usedBytes: number;
  /** The part of `usedBytes` that belongs to values that nothing needs any more. */
  readonly unusedBytes: number;
  /** True if some value lies in a folder that the cluster doesn't own. */
  readonly hasInheritedValues: boolean;
}

/** Read access to the value store's settings and to the stored values. */
export interface ValuesView {
  /** Returns undefined if the cluster has no value store. */
  store(): ValueStoreSettings | undefined;
  /** Returns undefined if the value is not stored, for example because it has expired. */
  find(sha256: string): StoredValue | undefined;
  /** Whether the uploader may name the value in something new. */
  isUploadedBy(value: ValueRef, uploader: Uploader): boolean;
  /**
   * Whether the object with this name may be deleted. The state never names such an object again, so an outdated
   * replica's answer is right too. It is false for a name that doesn't have the form `FOLDER/ID`.
   */
  isGarbage(object: string): boolean;
  /** Returns the refusal that a retry of a finished job with this spec would get, if a payload has expired. */
  refusalOfRetry(spec: JobSpec): CommandRefusal | undefined;
  usage(): ValueUsage;
  /** Returns undefined if the cluster has no adopted folders, or if their retention has not started. */
  adoptedRetention(): AdoptedRetention | undefined;
  /** Returns the folders that hold values, including inherited ones. */
  folders(): readonly string[];
  startCensus(): ValueCensus;
}

/** `current` is a function, because a snapshot replaces the state. */
export function valuesView(current: () => JobsState): ValuesView {
  return {
    store() {
      const store = current().valueStore.record;
      if (store?.marker === undefined) return undefined;
      const { marker, available, budgetBytes, keepForMs, folder, adoptedFolders } = store;
      return { marker, available, budgetBytes, keepForMs, folder, adoptedFolders };
    },
    find(sha256) {
      const object = current().values.find(sha256);
      if (object === undefined) return undefined;
      const { sizeBytes, encryptionKey, shared } = object;
      return { object: objectName(object), sizeBytes, encryptionKey, ...(shared && { offset: shared.offset }) };
    },
    isUploadedBy: (value, uploader) => isUploadedBy(current(), value, uploader),
    isGarbage: (object) => isGarbage(current(), object),
    refusalOfRetry(spec) {
      const reply = refuseExpiredValues(current(), spec);
      return reply?.type === 'refused' ? reply.refusal : undefined;
    },
    adoptedRetention: () => adoptedRetention(current()),
    folders: () => current().values.folders(),
    startCensus: () => current().values.startCensus(),
    usage() {
      const { values, valueUploads, valueStore } = current();
      return {
        count: values.size,
        uploads: valueUploads.size,
        usedBytes: values.usedBytes + valueUploads.reservedBytes,
        unusedBytes: values.unusedBytes,
        hasInheritedValues: values.folders().some((folder) => !valueStore.owns(folder)),
      };
    },
  };
}

function adoptedRetention({ valueStore, valueTimeMs }: JobsState): AdoptedRetention | undefined {
  const adoption = valueStore.record?.adoption;
  return adoption && { isOver: valueStore.adoptedKeptUntilMs <= valueTimeMs, ...adoption };
}

function isGarbage(state: JobsState, object: string): boolean {
  const { valueStore, valueUploads, values } = state;
  const place = parseObjectName(object);
  const store = valueStore.record;
  if (place === undefined || store === undefined || !valueStore.owns(place.folder)) return false;
  if (values.hasObject(place)) return false;
  if (place.folder !== store.folder) {
    const retention = adoptedRetention(state);
    if (retention?.isOver !== true) return false;
    return retention.traces.lastObjects.some((last) => last.folder === place.folder && place.objectId <= last.objectId);
  }
  return place.objectId <= store.lastObjectId && valueUploads.get(place.objectId) === undefined;
}
