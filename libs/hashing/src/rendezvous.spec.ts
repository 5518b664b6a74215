import { rendezvousOrder } from './rendezvous.js';

const NODES = Array.from({ length: 20 }, (_, at) => `node-${at}`);
const KEYS = Array.from({ length: 40_000 }, (_, at) => `key-${at}`);

function tally(owners: readonly (string | undefined)[]): ReadonlyMap<string | undefined, number> {
  const counts = new Map<string | undefined, number>();
  for (const owner of owners) counts.set(owner, (counts.get(owner) ?? 0) + 1);
  return counts;
}

function chiSquare(counts: Iterable<number>, mean: number): number {
  return [...counts].reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0);
}

/**
 * Tests the properties that Thaler and Ravishankar claim for rendezvous hashing in "Using name-based mappings to
 * increase hit rates" (1998), sections III and IV.
 */
describe('rendezvous hashing', () => {
  it('spreads keys as evenly as chance does (load balancing)', () => {
    const counts = tally(KEYS.map((key) => rendezvousOrder(key, NODES)[0]));
    // An even distribution passes this chi-square test with a probability of 99.9% (19 degrees of freedom).
    expect(counts.size).toBe(20);
    expect(chiSquare(counts.values(), KEYS.length / 20)).toBeLessThan(43.8);
  });

  it('a node that leaves changes nothing in the order of the others, and its keys go to all of them alike', () => {
    const staying = NODES.filter((nodeId) => nodeId !== 'node-7');
    const heirs: (string | undefined)[] = [];
    for (const key of KEYS) {
      const before = rendezvousOrder(key, NODES);
      const after = rendezvousOrder(key, [...staying].reverse());
      if (after.join() !== before.filter((nodeId) => nodeId !== 'node-7').join()) throw new Error(`${key} moved`);
      if (before[0] === 'node-7') heirs.push(after[0]);
    }
    expect(Math.abs(heirs.length - KEYS.length / 20)).toBeLessThan(4 * Math.sqrt(KEYS.length / 20));
    // The removed node's keys must spread evenly over the other 19 nodes. An even spread passes this chi-square test
    // with a probability of 99.9% (18 degrees of freedom).
    expect(chiSquare(tally(heirs).values(), heirs.length / 19)).toBeLessThan(42.3);
  });
});
