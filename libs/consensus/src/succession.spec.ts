import { baseAt, succeed, survivingEntries } from './succession.js';
import type { AcceptedEntry, Entry, Slot } from './types.js';

const FOUNDED_MS = Date.UTC(2026, 11, 22);
const MINUTE_MS = 60_000;

/** Describes a backup of a group that has run for `ageMs` at a thousand slots per second. */
function backupAfter(ageMs: number) {
  return { clusterId: 'former', formerClusterIds: [], slot: baseAt(FOUNDED_MS) + ageMs, atMs: FOUNDED_MS + ageMs };
}

describe('a group that continues from the state of another', () => {
  it.each([0, 1, MINUTE_MS, 24 * 60 * MINUTE_MS])(
    'counts from higher each time, and above what the other has used since (%i ms old)',
    (ageMs) => {
      const backup = backupAfter(ageMs);
      const bases = [0, 1, 1_000, MINUTE_MS, 400 * MINUTE_MS].map((laterMs) => {
        const { base } = succeed(backup, 'later', backup.atMs + laterMs);
        expect(base).toBeGreaterThan(backupAfter(ageMs + laterMs).slot);
        return base;
      });
      expect(bases).toEqual([...new Set(bases)].sort((left, right) => left - right));
    },
  );

  it('does so where the clock is behind, too', () => {
    const { base } = succeed(backupAfter(MINUTE_MS), 'later', FOUNDED_MS - MINUTE_MS);
    expect(base).toBeGreaterThan(backupAfter(60 * MINUTE_MS).slot);
  });

  it('has a name of its own, and knows the first name and as many recent ones as there is room for', () => {
    let group = succeed(backupAfter(0), 'g0', FOUNDED_MS);
    expect(group).toMatchObject({ clusterId: 'g0', formerClusterIds: ['former'] });
    for (let life = 1; life <= 20; life += 1) {
      group = succeed({ ...group, slot: group.base, atMs: FOUNDED_MS }, `g${life}`, FOUNDED_MS);
    }
    expect(group.formerClusterIds).toEqual([...Array.from({ length: 15 }, (_, index) => `g${19 - index}`), 'former']);
  });
});

describe('the survivors of a group', () => {
  const entryOf = (value: number): Entry => ({ kind: 'commands', commands: [new Uint8Array([value])] });
  const accepted = (slot: Slot, round: number, value: number): AcceptedEntry => {
    return { slot, ballot: { round, priority: 0, nodeId: 'a' }, entry: entryOf(value) };
  };

  it('keep all that they have accepted: for each slot the value of the highest ballot, whoever has it', () => {
    const logs = [[accepted(5, 1, 51), accepted(6, 3, 63)], [], [accepted(5, 2, 52), accepted(6, 2, 62)]];
    const kept = [
      { slot: 5, entry: entryOf(52) },
      { slot: 6, entry: entryOf(63) },
    ];
    expect(survivingEntries(4, logs)).toEqual(kept);
    expect(survivingEntries(4, logs.reverse())).toEqual(kept);
  });

  it('go on above a slot of which they know nothing, and leave alone what they have applied', () => {
    const logs = [[accepted(4, 1, 41)], [accepted(3, 1, 31), accepted(7, 1, 71)]];
    const empty = { kind: 'noop' };
    expect(survivingEntries(4, logs)).toEqual([
      { slot: 5, entry: empty },
      { slot: 6, entry: empty },
      { slot: 7, entry: entryOf(71) },
    ]);
    expect(survivingEntries(7, logs)).toEqual([]);
  });
});
