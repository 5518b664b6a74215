import { Column } from './column.js';
import { NO_HANDLE } from './handles.js';

/** The ends of one list. Both are `NO_HANDLE` while the list is empty. */
export interface HandleList {
  first: number;
  last: number;
}

/** The links of doubly linked lists of handles, outside the JavaScript heap. A handle is in at most one of the lists. */
export class HandleLists {
  private readonly next = new Column(Int32Array);
  private readonly previous = new Column(Int32Array);

  append(list: HandleList, handle: number): void {
    this.link(list, list.last, handle);
    this.link(list, handle, NO_HANDLE);
  }

  remove(list: HandleList, handle: number): void {
    this.link(list, this.previous.get(handle), this.next.get(handle));
  }

  handlesOf(list: HandleList): number[] {
    const handles: number[] = [];
    for (let handle = list.first; handle !== NO_HANDLE; handle = this.next.get(handle)) handles.push(handle);
    return handles;
  }

  private link(list: HandleList, left: number, right: number): void {
    if (left === NO_HANDLE) list.first = right;
    else this.next.set(left, right);
    if (right === NO_HANDLE) list.last = left;
    else this.previous.set(right, left);
  }
}
