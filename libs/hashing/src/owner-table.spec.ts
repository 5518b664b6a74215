import fc from 'fast-check';
import { NO_TABLE, ownerTable, placeIn } from './owner-table.js';

/**
 * Builds the flat array that represents a hash ring. It holds a pair of numbers for each point on the ring: the point's
 * hash, then the index of the node that owns it. The pairs are sorted by hash.
 */
function entriesOf(points: readonly (readonly [point: number, place: number])[]): Uint32Array {
  return Uint32Array.from([...points].sort(([left], [right]) => left - right).flat());
}

/**
 * Returns the index of the node that owns the first ring point at or after `hash`, wrapping around at the end of the
 * ring.
 */
function ownerOf(entries: Uint32Array, hash: number): number {
  for (let at = 0; at < entries.length; at += 2) {
    if ((entries[at] as number) >= hash) return entries[at + 1] as number;
  }
  return entries[1] as number;
}

const anyHash = fc.integer({ min: 0, max: 0xffff_ffff });

describe('table of owners', () => {
  it('names the owner of each hash, also right before, on and after a point, or has no answer', () => {
    const anyPoints = fc.array(fc.tuple(anyHash, fc.integer({ min: 0, max: 40 })), { minLength: 1, maxLength: 60 });
    fc.assert(
      fc.property(anyPoints, fc.array(anyHash), (points, hashes) => {
        const entries = entriesOf(points);
        const table = ownerTable(entries, 41);
        const nearPoints = points.flatMap(([point]) => [point - 1, point, point + 1].map((hash) => hash >>> 0));
        for (const hash of [...hashes, ...nearPoints, 0, 0xffff_ffff]) {
          const place = placeIn(table, hash);
          // A hash may be passed as a signed or an unsigned 32-bit integer. Both forms must find the same node.
          expect(placeIn(table, hash | 0)).toBe(place);
          if (place >= 0) expect(place).toBe(ownerOf(entries, hash));
        }
      }),
    );
  });

  it('answers for all hashes when no two points are near each other', () => {
    const entries = entriesOf(Array.from({ length: 16 }, (_, at) => [at * 2 ** 28 + 5 * at, at]));
    const table = ownerTable(entries, 16);
    for (let hash = 0; hash < 2 ** 32; hash += 9_999_991) expect(placeIn(table, hash)).toBe(ownerOf(entries, hash));
  });

  it('has no answer where several points share their upper bits, and only there', () => {
    const entries = entriesOf([
      [100, 1],
      [200, 2],
      [2 ** 31, 3],
    ]);
    const table = ownerTable(entries, 4);
    expect(placeIn(table, 150)).toBeLessThan(0);
    expect(placeIn(table, 2 ** 31)).toBe(3);
    expect(placeIn(table, 2 ** 31 + 1)).toBe(1);
  });

  it('has room for places far above the number of points, as a ring has that was large once', () => {
    const entries = entriesOf([
      [2 ** 30, 99_999],
      [2 ** 31, 0],
    ]);
    const table = ownerTable(entries, 100_000);
    expect([0, 2 ** 30, 2 ** 30 + 1, 2 ** 32 - 1].map((hash) => placeIn(table, hash))).toEqual([
      99_999, 99_999, 0, 99_999,
    ]);
  });

  it('that is not built yet has no answers', () => {
    for (const hash of [0, 1, 2 ** 30, 2 ** 31, 0xffff_ffff]) expect(placeIn(NO_TABLE, hash)).toBeLessThan(0);
  });
});
