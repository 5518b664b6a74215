import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rendezvousOrder } from './rendezvous.js';
import { Ring } from './ring.js';

interface GoldenPlacement {
  readonly algorithm: 'ring' | 'rendezvous';
  readonly seed: number;
  readonly virtualNodes: number;
  readonly nodes: readonly { readonly nodeId: string; readonly weight: number }[];
  readonly preferenceLists: Readonly<Record<string, readonly string[]>>;
}

/**
 * The file of recorded key-to-node placements. Never re-record it: a key must map to the same node in every version of
 * Synod, on every runtime and machine.
 */
const file = join(__dirname, '..', 'testdata', 'golden-placements.json');
const golden = JSON.parse(readFileSync(file, 'utf8')) as readonly GoldenPlacement[];

function preferred({ algorithm, seed, virtualNodes, nodes }: GoldenPlacement): (key: string) => readonly string[] {
  if (algorithm === 'rendezvous') {
    const nodeIds = nodes.map(({ nodeId }) => nodeId);
    return (key) => rendezvousOrder(key, nodeIds).slice(0, 3);
  }
  const ring = new Ring({ seed, virtualNodes }, nodes);
  return (key) => ring.preferenceList(key, 3);
}

describe('golden placements', () => {
  it.each(golden.map((placement) => [`${placement.algorithm} with seed ${placement.seed}`, placement] as const))(
    '%s places keys as it always has',
    (_name, placement) => {
      const preferredBy = preferred(placement);
      const lists = Object.keys(placement.preferenceLists).map((key) => [key, preferredBy(key)]);
      expect(lists.length).toBeGreaterThan(10);
      expect(Object.fromEntries(lists)).toEqual(placement.preferenceLists);
    },
  );
});
