import type { JobsView, MemoryLimit } from '@synod/jobs';
import type { Roster } from '../members/roster.js';
import { memoryLimitOf, VoterLimits } from './voter-limits.js';

const GIB = 2 ** 30;
const SMALL = { memoryBytes: GIB, heapLimitBytes: GIB / 2 };
const LARGE = { memoryBytes: 10 * GIB, heapLimitBytes: 2 * GIB };

function groupWith(logged: readonly MemoryLimit[]) {
  let changed = (): void => undefined;
  const roster = {
    voters: [{ id: 'c1' }, { id: 'c2' }],
    get: (id: string) => roster.voters.find((voter) => voter.id === id),
    onChange: (listener: () => void) => (changed = listener),
  };
  const limits = new VoterLimits({ memory: { limits: () => logged } } as JobsView, roster as unknown as Roster);
  const removeLast = (): void => {
    roster.voters.pop();
    changed();
  };
  return { limits, removeLast };
}

describe('the memory limits of the voters', () => {
  it('allow the default budget with its idempotency keys, and ten million small jobs on the heap, with 10 GiB of memory', () => {
    const { totalBytes, heapBytes } = memoryLimitOf('c1', LARGE);
    expect(totalBytes).toBe(4 * GIB);
    expect(heapBytes).toBeGreaterThan(totalBytes / 4);
  });

  it('keep the logged limit of a voter that is away, until it reports another', () => {
    const { limits } = groupWith([memoryLimitOf('c2', SMALL)]);
    limits.learn('c1', LARGE);
    expect(limits.current).toEqual([memoryLimitOf('c1', LARGE), memoryLimitOf('c2', SMALL)]);
    limits.learn('c2', LARGE);
    expect(limits.current).toEqual([memoryLimitOf('c1', LARGE), memoryLimitOf('c2', LARGE)]);
  });

  it('leave out a member that does not vote or was removed', () => {
    const { limits, removeLast } = groupWith([memoryLimitOf('c2', SMALL)]);
    limits.learn('c1', LARGE);
    limits.learn('learner', SMALL);
    expect(limits.current.map(({ memberId }) => memberId)).toEqual(['c1', 'c2']);
    removeLast();
    expect(limits.current).toEqual([memoryLimitOf('c1', LARGE)]);
  });
});
