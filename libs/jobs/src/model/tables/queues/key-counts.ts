/** A number of jobs for each limit key. A key without jobs takes no memory. */
export class KeyCounts {
  /** The sum over all keys. */
  total = 0;
  private readonly byKey = new Map<string, number>();

  of(key: string): number {
    return this.byKey.get(key) ?? 0;
  }

  add(key: string, change: number): void {
    const count = this.of(key) + change;
    if (count === 0) this.byKey.delete(key);
    else this.byKey.set(key, count);
    this.total += change;
  }

  /** The order differs between replicas. */
  entries(): IterableIterator<[key: string, count: number]> {
    return this.byKey.entries();
  }
}
