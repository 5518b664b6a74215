import { Column } from './column.js';

/** A binary heap of handles, outside the JavaScript heap. Adding, removing and updating take O(log n). */
export class HandleHeap {
  private readonly handles = new Column(Int32Array);
  private readonly places = new Column(Int32Array);
  private count = 0;

  /** `isBefore` must be a total order, so that `first` doesn't depend on the order of earlier calls. */
  constructor(private readonly isBefore: (left: number, right: number) => boolean) {}

  get size(): number {
    return this.count;
  }

  get first(): number | undefined {
    return this.count === 0 ? undefined : this.handles.get(0);
  }

  add(handle: number): void {
    this.count += 1;
    this.settle(handle, this.count - 1);
  }

  remove(handle: number): void {
    this.count -= 1;
    const last = this.handles.get(this.count);
    if (last !== handle) this.settle(last, this.places.get(handle));
  }

  /** Moves a handle to its new place, after a change to what `isBefore` compares. */
  update(handle: number): void {
    this.settle(handle, this.places.get(handle));
  }

  private settle(handle: number, start: number): void {
    const raised = this.siftUp(handle, start);
    this.put(handle, raised === start ? this.siftDown(handle, start) : raised);
  }

  /** Moves the parents that belong after `handle` down, and returns the place that they leave free. */
  private siftUp(handle: number, start: number): number {
    let place = start;
    while (place > 0) {
      const parentPlace = (place - 1) >> 1;
      const parent = this.handles.get(parentPlace);
      if (!this.isBefore(handle, parent)) break;
      this.put(parent, place);
      place = parentPlace;
    }
    return place;
  }

  /** Moves the children that belong before `handle` up, and returns the place that they leave free. */
  private siftDown(handle: number, start: number): number {
    const { handles, count } = this;
    let place = start;
    for (let left = 2 * place + 1; left < count; left = 2 * place + 1) {
      const isRightFirst = left + 1 < count && this.isBefore(handles.get(left + 1), handles.get(left));
      const childPlace = isRightFirst ? left + 1 : left;
      const child = handles.get(childPlace);
      if (!this.isBefore(child, handle)) break;
      this.put(child, place);
      place = childPlace;
    }
    return place;
  }

  private put(handle: number, place: number): void {
    this.handles.set(place, handle);
    this.places.set(handle, place);
  }
}
