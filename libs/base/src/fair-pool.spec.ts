import { FairPool } from './fair-pool.js';
import type { PoolLimits } from './fair-pool.js';

interface Item {
  readonly user: string;
  readonly order: number;
  readonly size: number;
}

function poolOf(items: readonly Item[]): FairPool<Item> {
  const pool = new FairPool<Item>({
    userOf: ({ user }) => user,
    orderOf: ({ order }) => order,
    sizeOf: ({ size }) => size,
  });
  for (const item of items) pool.add(item);
  return pool;
}

/** Evicts until the pool is within the limits, and returns the orders of the evicted items. */
function evict(pool: FairPool<Item>, limits: PoolLimits): number[] {
  const orders: number[] = [];
  for (let item = pool.nextToEvict(limits); item !== undefined; item = pool.nextToEvict(limits)) {
    pool.remove(item);
    orders.push(item.order);
  }
  return orders;
}

/** The rule, written without regard for speed. `items` must be sorted by age. */
function expectedVictim(items: readonly Item[], weigh: (item: Item) => number): Item | undefined {
  const usage = new Map<string, number>();
  for (const item of items) usage.set(item.user, (usage.get(item.user) ?? 0) + weigh(item));
  const most = Math.max(...usage.values());
  return items.find(({ user }) => usage.get(user) === most);
}

describe('FairPool', () => {
  const items: readonly Item[] = [
    { user: 'quiet', order: 1, size: 1 },
    { user: 'large', order: 2, size: 100 },
    { user: 'busy', order: 3, size: 1 },
    { user: 'busy', order: 4, size: 1 },
    { user: 'busy', order: 5, size: 1 },
  ];

  it('evicts nothing at its limits', () => {
    expect(evict(poolOf(items), { maxCount: 5, maxSize: 104 })).toEqual([]);
  });

  it('evicts from the user that has the most of what is exceeded', () => {
    expect(evict(poolOf(items), { maxCount: 3 })).toEqual([3, 4]);
    expect(evict(poolOf(items), { maxSize: 50 })).toEqual([2]);
  });

  it('evicts the oldest item of equally large users', () => {
    expect(evict(poolOf(items), { maxCount: 0 })).toEqual([3, 4, 1, 2, 5]);
  });

  it("lists a user's items oldest first, in whatever order they were added", () => {
    const pool = poolOf([5, 1, 9, 3, 7].map((order) => ({ user: 'busy', order, size: 2 })));
    expect([...pool.itemsOf('busy')].map(({ order }) => order)).toEqual([1, 3, 5, 7, 9]);
    expect(pool.usageOf('busy')).toMatchObject({ count: 5, size: 10 });
    evict(pool, { maxCount: 0 });
    expect([...pool.users()]).toEqual([]);
  });

  it('chooses by its content alone, after any additions and removals', () => {
    let seed = 1;
    const below = (bound: number): number => (seed = (seed * 48_271) % 2_147_483_647) % bound;
    const pool = poolOf([]);
    const held: Item[] = [];
    for (let order = 0; order < 1_000; order += 1) {
      const item = { user: `user-${below(25)}`, order, size: 1 + below(4) };
      pool.add(item);
      held.push(item);
      if (held.length > 60) for (const gone of held.splice(below(held.length), below(4))) pool.remove(gone);
      expect(pool.nextToEvict({ maxCount: 0 })).toBe(expectedVictim(held, () => 1));
      expect(pool.nextToEvict({ maxSize: 0 })).toBe(expectedVictim(held, ({ size }) => size));
    }
    expect(evict(poolOf([...held].reverse()), { maxCount: 0 })).toEqual(evict(pool, { maxCount: 0 }));
  });
});
