import { Dice } from '../../../testing/dice.spec-support.js';
import { fingerprintOf, keyWeight } from '../../records/jobs/idempotency-key.js';
import type { StoredKey } from '../../records/jobs/idempotency-key.js';
import { parseCheckpointKey } from '../../rows/checkpoint-keys.js';
import { HashSum } from '../../rows/hash-sum.js';
import { RowTable } from '../../rows/rows.js';
import { KEY_BLOCK_ROWS } from './key-blocks.js';
import type { KeyBlock } from './key-blocks.js';
import { KeyPool } from './key-pool.js';
import { OTHER_QUEUES } from './key-queues.js';

function aKey(atMs: number, changes: Partial<StoredKey> = {}): StoredKey {
  return {
    fingerprint: fingerprintOf(`key ${atMs}`),
    queue: 'web',
    specsHashA: -1,
    specsHashB: atMs,
    slot: 2 ** 40 + atMs,
    firstIndex: 0,
    count: 1,
    atMs,
    lifetimeMs: 1_000_000,
    ...changes,
  };
}

/** A pool with its own rows and hash. */
class Replica {
  private readonly sum = new HashSum();
  readonly rows = new RowTable(KEY_BLOCK_ROWS, this.sum);
  readonly pool: KeyPool;

  constructor(maxQueues = 100) {
    this.pool = new KeyPool('user', this.rows, maxQueues);
  }

  hash(): string {
    this.rows.settle();
    return this.sum.digest([]);
  }

  /** Restores another replica from this one's checkpoint, whose records arrive newest first. */
  restored(): Replica {
    const replica = new Replica();
    for (const { key, value } of [...this.rows.records()].reverse()) {
      const stored: unknown = JSON.parse(JSON.stringify(value));
      replica.rows.restore(
        parseCheckpointKey(key)?.number ?? 0,
        stored,
        (row) => replica.pool.restore(row) as KeyBlock,
      );
    }
    Array.from(replica.pool.finishRestore());
    return replica;
  }
}

const weightOf = (keys: readonly StoredKey[]) => keys.reduce((sum, key) => sum + keyWeight(key.duplicates?.length), 0);

/** Adds a key to a plain list, oldest first, by the rule that a pool follows. Returns the dropped keys. */
function addToModel(keys: StoredKey[], added: StoredKey, capacity: number): StoredKey[] {
  const dropped: StoredKey[] = [];
  const sizeOf = (queue: string) => weightOf(keys.filter((key) => key.queue === queue));
  while (weightOf([...keys, added]) > capacity) {
    const queues = [...new Set(keys.map(({ queue }) => queue))];
    const largest = queues.reduce((left, right) => (sizeOf(right) > sizeOf(left) ? right : left));
    const paysItself = queues.includes(added.queue) && sizeOf(added.queue) + weightOf([added]) >= sizeOf(largest);
    const oldest = keys.findIndex(({ queue }) => queue === (paysItself ? added.queue : largest));
    dropped.push(...keys.splice(oldest, 1));
  }
  keys.push(added);
  return dropped;
}

function someKey(dice: Dice, atMs: number): StoredKey {
  const duplicates = dice.list(1, 12, () => ({ position: dice.integer(0, 999), slot: 2 ** 33, index: 7 }));
  return aKey(atMs, {
    queue: dice.pick(['a', 'a', 'b', 'b', 'c', atMs < 1_500 ? 'early' : 'late']),
    lifetimeMs: dice.chance(0.6) ? dice.integer(1, 300) : dice.pick([1_500, 1_000_000]),
    ...(dice.chance(0.05) && { duplicates }),
  });
}

describe('a pool of idempotency keys', () => {
  it('keeps and drops the same keys as a plain list, and so does a replica that is restored now and then', () => {
    const capacity = 600;
    const dice = new Dice(1);
    const original = new Replica();
    let restored = new Replica();
    let model: StoredKey[] = [];
    let droppedCount = 0;
    for (let nowMs = 1; nowMs <= 3_000; nowMs += 1) {
      const key = someKey(dice, nowMs);
      model = model.filter(({ atMs, lifetimeMs }) => atMs + lifetimeMs > nowMs);
      const dropped = addToModel(model, key, capacity).map(({ atMs }) => atMs);
      droppedCount += dropped.length;
      for (const { pool } of [original, restored]) {
        pool.forgetExpired(nowMs, dropped.length % 2);
        expect(pool.add(key, capacity).map(({ atMs }) => atMs)).toEqual(dropped);
      }
      if (nowMs % 500 !== 0) continue;
      expect(restored.hash()).toBe(original.hash());
      restored = original.restored();
      expect(restored.hash()).toBe(original.hash());
      expect(model.map(({ fingerprint }) => restored.pool.find(fingerprint, nowMs))).toEqual(model);
    }
    expect(droppedCount).toBeGreaterThan(200);
  });

  it('keeps few blocks when only scattered keys live long', () => {
    const { pool, rows } = new Replica();
    for (let nowMs = 1; nowMs <= 10_000; nowMs += 1) {
      pool.add(aKey(nowMs, { lifetimeMs: nowMs % 100 === 0 ? 1_000_000 : 1_000 }), Infinity);
    }
    pool.forgetExpired(20_000, Infinity);
    expect(pool.size).toBe(100);
    expect([...rows.records()]).toHaveLength(1);
  });

  it('counts the keys of all queues beyond its limit of queues together', () => {
    const { pool } = new Replica(2);
    const keys = ['a', 'b', 'c', 'd', 'a'].map((queue, at) => aKey(at, { queue }));
    for (const key of keys) pool.add(key, Infinity);
    const queues = keys.map(({ fingerprint }) => pool.find(fingerprint, 0)?.queue);
    expect(queues).toEqual(['a', 'b', OTHER_QUEUES, OTHER_QUEUES, 'a']);
  });
});

it('the fingerprint of a key never changes, because checkpoints store it in place of the key', () => {
  expect(fingerprintOf('invoice-17')).toEqual({ a: -1096975762, b: -823229703, c: -995110547, d: 883645284 });
});
