import fc from 'fast-check';
import { Ring } from './ring.js';

const KEYS = Array.from({ length: 200 }, (_, at) => `customer-${at}`);

function withNodes(virtualNodes: number, ids: readonly string[]): Ring {
  const ring = new Ring({ virtualNodes });
  for (const nodeId of ids) ring.set(nodeId);
  return ring;
}

function owners(ring: Ring): ReadonlyMap<string, string | undefined> {
  return new Map(KEYS.map((key) => [key, ring.owner(key)]));
}

const nodeIds = fc.uniqueArray(fc.string({ minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 12 });
const RUNS = { numRuns: 30 };

describe.each([32, 2])('a ring with %i points a node', (points) => {
  it('has no owner without nodes', () => {
    const ring = new Ring({ virtualNodes: points });
    expect(ring.owner('key')).toBeUndefined();
    expect(ring.preferenceList('key', 3)).toEqual([]);
    expect(ring.firstAccepted('key', () => true)).toBeUndefined();
    expect(ring.firstOf('key', ['w1'])).toBeUndefined();
  });

  it('does not depend on the order in which nodes came, nor on nodes that went', () => {
    fc.assert(
      fc.property(nodeIds, nodeIds, (staying, leaving) => {
        const ring = withNodes(points, [...leaving, ...staying.slice().reverse()]);
        for (const nodeId of leaving) if (!staying.includes(nodeId)) expect(ring.remove(nodeId)).toBe(true);
        expect(ring.size).toBe(staying.length);
        expect(owners(ring)).toEqual(owners(withNodes(points, staying)));
      }),
      RUNS,
    );
  });

  it('lists each node once, the owner first, and shorter lists are prefixes', () => {
    fc.assert(
      fc.property(nodeIds, fc.string(), (ids, key) => {
        const ring = withNodes(points, ids);
        const all = ring.preferenceList(key, ids.length + 5);
        expect([...all].sort()).toEqual([...ids].sort());
        expect(all[0]).toBe(ring.owner(key));
        for (const count of [0, 1, 2, 3]) expect(ring.preferenceList(key, count)).toEqual(all.slice(0, count));
        expect(ring.preferenceList(key, -1)).toEqual([]);
      }),
      RUNS,
    );
  });

  it('finds the first of some nodes in the preference list, by asking along the list or by asking the nodes', () => {
    fc.assert(
      fc.property(nodeIds, fc.string(), fc.nat(), (ids, key, picked) => {
        const ring = withNodes(points, ids);
        const some = ids.filter((_, at) => ((picked >> at) & 1) === 1);
        const expected = ring.preferenceList(key, ids.length).find((nodeId) => some.includes(nodeId));
        const asked: string[] = [];
        const found = ring.firstAccepted(key, (nodeId) => {
          asked.push(nodeId);
          return some.includes(nodeId);
        });
        expect(found).toBe(expected);
        expect(new Set(asked).size).toBe(asked.length);
        expect(ring.firstOf(key, ['unknown', ...some])).toBe(expected);
      }),
      RUNS,
    );
  });

  it('moves only the keys of a node that leaves, and to their next in the preference list', () => {
    fc.assert(
      fc.property(nodeIds, fc.nat(), (ids, pick) => {
        const leaving = ids[pick % ids.length] as string;
        const ring = withNodes(points, ids);
        const before = owners(ring);
        const next = new Map(KEYS.map((key) => [key, ring.preferenceList(key, 2)[1]]));
        expect(ring.remove(leaving)).toBe(true);
        expect(ring.remove(leaving)).toBe(false);
        const expected = KEYS.map(
          (key) => [key, before.get(key) === leaving ? next.get(key) : before.get(key)] as const,
        );
        expect(owners(ring)).toEqual(new Map(expected));
      }),
      RUNS,
    );
  });

  it('moves keys only to a node that joins', () => {
    fc.assert(
      fc.property(nodeIds, fc.string({ minLength: 7, maxLength: 9 }), (ids, joining) => {
        const ring = withNodes(points, ids);
        const before = owners(ring);
        ring.set(joining);
        const after = owners(ring);
        const moved = KEYS.filter((key) => after.get(key) !== before.get(key));
        expect(moved.filter((key) => after.get(key) !== joining)).toEqual([]);
      }),
      RUNS,
    );
  });

  it('moves keys only to a node whose weight rises, and only from one whose weight falls', () => {
    fc.assert(
      fc.property(nodeIds, fc.nat(), (ids, pick) => {
        const changing = ids[pick % ids.length] as string;
        const ring = withNodes(points, ids);
        const light = owners(ring);
        ring.set(changing, 2.5);
        const heavy = owners(ring);
        const moved = KEYS.filter((key) => heavy.get(key) !== light.get(key));
        expect(moved.filter((key) => heavy.get(key) !== changing)).toEqual([]);
        ring.set(changing, 1);
        expect(owners(ring)).toEqual(light);
      }),
      RUNS,
    );
  });
});

it('a ring that is built in steps pauses, and equals one that has got its nodes one by one', () => {
  const nodes = Array.from({ length: 120 }, (_, index) => ({ nodeId: `w${index}`, weight: 1 + (index % 3) }));
  const expected = new Ring();
  for (const { nodeId, weight } of nodes) expected.set(nodeId, weight);
  const steps = Ring.inSteps({}, nodes);
  let step = steps.next();
  expect(step.done).toBe(false);
  while (!step.done) step = steps.next();
  expect(step.value.shares()).toEqual(expected.shares());
});
