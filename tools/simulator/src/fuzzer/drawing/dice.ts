import { SeededRandom } from '@synod/testkit';

/** The random choices of one log. */
export class Dice extends SeededRandom {
  private readonly habits = new Map<unknown, number>();

  /**
   * Picks one of the numbers the first time that it is asked about `subject`, and the same number from then on. So each log
   * leaves some features out and uses others all the time, which makes rare combinations likely (swarm testing).
   */
  habit(subject: string | object, choices: readonly number[]): number {
    const habit = this.habits.get(subject) ?? this.pick(choices);
    this.habits.set(subject, habit);
    return habit;
  }

  /** Picks an item with a probability in proportion to its weight. At least one weight must be positive. */
  weighted<Item>(items: readonly Item[], weightOf: (item: Item) => number): Item {
    const weights = items.map(weightOf);
    let left = this.fraction() * weights.reduce((sum, weight) => sum + weight, 0);
    const index = weights.findIndex((weight) => (left -= weight) < 0);
    return items.at(index) as Item;
  }

  pickIfAny<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : this.pick(items);
  }

  /** Returns about half of the items, in their order. */
  subset<Item>(items: readonly Item[]): Item[] {
    return items.filter(() => this.chance(0.5));
  }

  /** Returns a list of `min` to `max` new items. */
  list<Item>(min: number, max: number, create: (index: number) => Item): Item[] {
    return Array.from({ length: this.integer(min, max) }, (_, index) => create(index));
  }
}
