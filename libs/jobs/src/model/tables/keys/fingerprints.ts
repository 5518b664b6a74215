import { Column } from '../../../collections/column.js';
import { HandleIndex } from '../../../collections/handle-index.js';
import { NO_HANDLE } from '../../../collections/handles.js';
import type { Fingerprint } from '../../records/jobs/idempotency-key.js';

/** Maps the fingerprints of keys to handles and back, outside the JavaScript heap. */
export class Fingerprints {
  private readonly a = new Column(Int32Array);
  private readonly b = new Column(Int32Array);
  private readonly c = new Column(Int32Array);
  private readonly d = new Column(Int32Array);
  private readonly columns = [this.a, this.b, this.c, this.d];
  private readonly index = new HandleIndex((handle) => this.a.get(handle));

  find({ a, b, c, d }: Fingerprint): number | undefined {
    for (let handle = this.index.first(a); handle !== NO_HANDLE; handle = this.index.next(handle)) {
      const isEqual =
        this.a.get(handle) === a && this.b.get(handle) === b && this.c.get(handle) === c && this.d.get(handle) === d;
      if (isEqual) return handle;
    }
    return undefined;
  }

  get(handle: number): Fingerprint {
    return { a: this.a.get(handle), b: this.b.get(handle), c: this.c.get(handle), d: this.d.get(handle) };
  }

  add(handle: number, { a, b, c, d }: Fingerprint): void {
    this.a.set(handle, a);
    this.b.set(handle, b);
    this.c.set(handle, c);
    this.d.set(handle, d);
    this.index.add(handle);
  }

  remove(handle: number): void {
    this.index.remove(handle);
  }

  /** A total order of the keys. Unlike the order of their handles, it is the same on every replica. */
  compare(left: number, right: number): number {
    for (const column of this.columns) {
      const difference = column.get(left) - column.get(right);
      if (difference !== 0) return difference;
    }
    return 0;
  }
}
