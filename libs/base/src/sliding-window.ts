import { assert } from './assert.js';

const PAGE_PLACES = 256;

/** Holds the values of `PAGE_PLACES` consecutive keys. */
class Page<Value> {
  readonly values = new Array<Value | undefined>(PAGE_PLACES).fill(undefined);
  count = 0;
}

/**
 * A map for increasing integer keys of which few are present at a time, such as pending requests by sequence number or
 * log entries by slot. Memory use depends on the number of values, not on how far apart their keys are.
 *
 * Use it instead of a `Map` where thousands of values pass through each second. V8 links a `Map`'s old hash table to
 * its successor. Once such a table reaches the old generation, it keeps all later tables and their values alive until
 * the next full garbage collection, which then comes sooner and takes longer. This class avoids that by storing values
 * in fixed-size pages. A page leaves the internal `Map` only when it is empty, so an old table keeps no values alive.
 */
export class SlidingWindow<Value extends object> {
  private readonly pages = new Map<number, Page<Value>>();
  /**
   * The number of the newest page. That page is kept even when it is empty. Otherwise, repeatedly adding and removing
   * one value would allocate a page each time.
   */
  private lastPage = 0;
  private count = 0;

  get size(): number {
    return this.count;
  }

  get(number: number): Value | undefined {
    return this.pages.get(Math.floor(number / PAGE_PLACES))?.values[number % PAGE_PLACES];
  }

  has(number: number): boolean {
    return this.get(number) !== undefined;
  }

  set(number: number, value: Value): void {
    assert(Number.isSafeInteger(number) && number >= 0, 'a place in a window is a safe integer from 0');
    const at = Math.floor(number / PAGE_PLACES);
    const page = this.pages.get(at) ?? this.addPage(at);
    if (page.values[number % PAGE_PLACES] === undefined) {
      page.count += 1;
      this.count += 1;
    }
    page.values[number % PAGE_PLACES] = value;
  }

  delete(number: number): void {
    const at = Math.floor(number / PAGE_PLACES);
    const page = this.pages.get(at);
    if (page?.values[number % PAGE_PLACES] === undefined) return;
    page.values[number % PAGE_PLACES] = undefined;
    page.count -= 1;
    this.count -= 1;
    if (page.count === 0 && at !== this.lastPage) this.pages.delete(at);
  }

  /** Iterates in key order. Values added or removed during the iteration may or may not be included. */
  *values(): IterableIterator<Value> {
    for (const at of [...this.pages.keys()].sort((left, right) => left - right)) {
      for (const value of this.pages.get(at)?.values ?? []) if (value !== undefined) yield value;
    }
  }

  private addPage(at: number): Page<Value> {
    if (this.pages.get(this.lastPage)?.count === 0) this.pages.delete(this.lastPage);
    const page = new Page<Value>();
    this.pages.set(at, page);
    this.lastPage = at;
    return page;
  }
}
