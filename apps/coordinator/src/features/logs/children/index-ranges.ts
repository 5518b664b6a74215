/** The indexes from `from` up to, but not including, `to`. */
export interface IndexRange {
  readonly from: number;
  readonly to: number;
}

/** A set of indexes, stored as sorted ranges. It stays small if the indexes are added roughly in order. */
export class IndexRanges {
  private readonly sorted: IndexRange[] = [];

  get ranges(): readonly IndexRange[] {
    return this.sorted;
  }

  add({ from, to }: IndexRange): void {
    const first = this.firstReaching(from);
    let end = first;
    while ((this.sorted[end]?.from ?? Infinity) <= to) end += 1;
    const touched = this.sorted.slice(first, end);
    this.sorted.splice(first, touched.length, {
      from: Math.min(from, touched[0]?.from ?? from),
      to: Math.max(to, touched.at(-1)?.to ?? to),
    });
  }

  /** Returns the lowest index at or above `index` that is not in the set. */
  firstMissing(index: number): number {
    const range = this.sorted[this.firstReaching(index)];
    return range !== undefined && range.from <= index ? range.to : index;
  }

  /** Finds the position of the first range that ends at or above `index`, by binary search. */
  private firstReaching(index: number): number {
    let low = 0;
    let high = this.sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.sorted[middle] as IndexRange).to < index) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
