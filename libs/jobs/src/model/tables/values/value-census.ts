import { Column } from '../../../collections/column.js';
import { objectName, parseObjectName } from '../../records/values/value-store.js';
import type { ValueColumns } from './value-columns.js';

/** How many values one slice examines. */
const SLICE_LENGTH = 2_000;

export interface UnlistedValue {
  readonly sha256: string;
  readonly object: string;
  readonly isUsed: boolean;
}

/**
 * Compares a listing of the store with the stored values, without holding either in the heap. The state may change
 * meanwhile, so an unlisted value may simply be new.
 */
export class ValueCensus {
  private readonly listed = new Column(Int32Array);

  constructor(private readonly columns: ValueColumns) {}

  /** Records that the store has the object with this name. */
  noteListed(object: string): void {
    const place = parseObjectName(object);
    if (place === undefined) return;
    for (const handle of this.columns.valuesIn(place.objectId)) {
      if (this.columns.objectOf(handle)?.folder === place.folder) this.listed.set(handle, 1);
    }
  }

  /** Yields the values whose objects were not listed, in slices between which the caller can pause. */
  *unlisted(): Generator<readonly UnlistedValue[]> {
    const { columns, listed } = this;
    const { lastHandle } = columns;
    const slice: UnlistedValue[] = [];
    for (let handle = 1; handle <= lastHandle; handle += 1) {
      if (listed.get(handle) === 0) {
        const { sha256, uses, object } = columns.read(handle);
        if (object !== undefined) slice.push({ sha256, object: objectName(object), isUsed: uses > 0 });
      }
      if (handle % SLICE_LENGTH === 0 || handle === lastHandle) yield slice.splice(0);
    }
  }
}
