/** A small seeded source of random choices (Mulberry32). The same seed always gives the same choices. */
export class Dice {
  constructor(private state: number) {}

  /** Returns an integer from `min` to `max`, both included. */
  integer(min: number, max: number): number {
    return min + Math.floor(this.fraction() * (max - min + 1));
  }

  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  pick<const Item>(items: readonly [Item, ...Item[]]): Item;
  pick<Item>(items: readonly Item[]): Item | undefined;
  pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.integer(0, items.length - 1)];
  }

  /** Returns about half of the items, in their order. */
  subset<Item>(items: readonly Item[]): Item[] {
    return items.filter(() => this.chance(0.5));
  }

  /** Returns a list of `min` to `max` new items. */
  list<Item>(min: number, max: number, create: (index: number) => Item): Item[] {
    return Array.from({ length: this.integer(min, max) }, (_, index) => create(index));
  }

  private fraction(): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }
}
