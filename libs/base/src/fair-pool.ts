import { assert } from './assert.js';
import { Ranking } from './ranking.js';

/** Describes the items of a {@link FairPool}. Each function is called once for an item, when the item is added. */
export interface PoolRules<Item> {
  /** Whose item it is, such as the name of a queue. */
  readonly userOf: (item: Item) => string;
  /** A lower number is older. Items of one user with equal numbers stay in the order in which they were added. */
  readonly orderOf: (item: Item) => number;
  /** The size of the item, in the unit of `maxSize`. Default 0. */
  readonly sizeOf?: (item: Item) => number;
  /** How many entries the item counts as, for an item that is a batch. Default 1. */
  readonly countOf?: (item: Item) => number;
}

/** A limit that is left out doesn't apply. */
export interface PoolLimits {
  readonly maxCount?: number;
  readonly maxSize?: number;
}

export interface PoolUsage {
  readonly count: number;
  readonly size: number;
}

type Measure = keyof PoolUsage;

/** An item in its user's doubly linked list. */
interface Link<Item> extends PoolUsage {
  readonly item: Item;
  readonly user: User<Item>;
  readonly order: number;
  older: Link<Item> | undefined;
  newer: Link<Item> | undefined;
}

interface User<Item> {
  readonly name: string;
  count: number;
  size: number;
  oldest: Link<Item> | undefined;
  newest: Link<Item> | undefined;
}

const UNUSED: PoolUsage = { count: 0, size: 0 };

/**
 * The bookkeeping of a pool that many users share: when the pool is full, its largest user loses its oldest items first.
 * Of equally large users, the one with the oldest item loses. The pool only names that item, and its owner removes it.
 *
 * If no two items have the same order, the choice depends only on which items are in the pool, and not on how they got
 * there. A replica that was restored from a checkpoint therefore evicts what the other replicas evict.
 *
 * Adding and removing take logarithmic time in the number of users. Adding an item between two others of its user also
 * walks past that user's newer items.
 */
export class FairPool<Item> implements PoolUsage {
  private readonly links = new Map<Item, Link<Item>>();
  private readonly byName = new Map<string, User<Item>>();
  private readonly largest = { count: rankingBy<Item>('count'), size: rankingBy<Item>('size') };
  private readonly total = { count: 0, size: 0 };

  constructor(private readonly rules: PoolRules<Item>) {}

  get count(): number {
    return this.total.count;
  }

  get size(): number {
    return this.total.size;
  }

  has(item: Item): boolean {
    return this.links.has(item);
  }

  add(item: Item): void {
    assert(!this.links.has(item), 'an item is in its pool once');
    const { userOf, orderOf, sizeOf, countOf } = this.rules;
    const link: Link<Item> = {
      item,
      user: this.userNamed(userOf(item)),
      order: orderOf(item),
      count: countOf?.(item) ?? 1,
      size: sizeOf?.(item) ?? 0,
      older: undefined,
      newer: undefined,
    };
    this.links.set(item, link);
    insert(link);
    this.account(link, 1);
  }

  /** Returns false if the item was not in the pool. */
  remove(item: Item): boolean {
    const link = this.links.get(item);
    if (link === undefined) return false;
    this.links.delete(item);
    join(link.user, link.older, link.newer);
    this.account(link, -1);
    return true;
  }

  /**
   * Returns the item to evict next, or undefined if the pool is within its limits. Users are compared by the measure
   * that is exceeded, so many small items are never evicted to make room for the bytes of a few large ones.
   */
  nextToEvict({ maxCount = Infinity, maxSize = Infinity }: PoolLimits): Item | undefined {
    if (this.size > maxSize) return this.largest.size.first?.oldest?.item;
    return this.count > maxCount ? this.largest.count.first?.oldest?.item : undefined;
  }

  usageOf(user: string): PoolUsage {
    return this.byName.get(user) ?? UNUSED;
  }

  /** The users that have items, in no particular order. */
  users(): IterableIterator<string> {
    return this.byName.keys();
  }

  /** Yields a user's items, oldest first. Only the item that was just yielded may be removed meanwhile. */
  *itemsOf(user: string): IterableIterator<Item> {
    for (let link = this.byName.get(user)?.oldest; link !== undefined; link = link.newer) yield link.item;
  }

  private userNamed(name: string): User<Item> {
    let user = this.byName.get(name);
    if (user === undefined) {
      user = { name, count: 0, size: 0, oldest: undefined, newest: undefined };
      this.byName.set(name, user);
    }
    return user;
  }

  private account({ user, count, size }: Link<Item>, sign: 1 | -1): void {
    this.total.count += sign * count;
    this.total.size += sign * size;
    user.count += sign * count;
    user.size += sign * size;
    if (user.oldest === undefined) {
      this.byName.delete(user.name);
      this.largest.count.remove(user);
      this.largest.size.remove(user);
    } else {
      this.largest.count.update(user);
      this.largest.size.update(user);
    }
  }
}

function rankingBy<Item>(measure: Measure): Ranking<User<Item>> {
  return new Ranking((left, right) => {
    if (left[measure] !== right[measure]) return left[measure] > right[measure];
    const ageDifference = (right.oldest?.order ?? 0) - (left.oldest?.order ?? 0);
    return ageDifference === 0 ? left.name < right.name : ageDifference > 0;
  });
}

function insert<Item>(link: Link<Item>): void {
  const { user, order } = link;
  let older = order < (user.oldest?.order ?? Infinity) ? undefined : user.newest;
  while (older !== undefined && older.order > order) older = older.older;
  const newer = older === undefined ? user.oldest : older.newer;
  join(user, older, link);
  join(user, link, newer);
}

/** Makes two links neighbours. Undefined stands for an end of the user's list. */
function join<Item>(user: User<Item>, older: Link<Item> | undefined, newer: Link<Item> | undefined): void {
  if (older === undefined) user.oldest = newer;
  else older.newer = newer;
  if (newer === undefined) user.newest = older;
  else newer.older = older;
}
