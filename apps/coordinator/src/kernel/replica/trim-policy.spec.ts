import { DEFAULT_TRIM_OPTIONS, trimTarget } from './trim-policy.js';
import type { TrimFacts } from './trim-policy.js';

const options = { ...DEFAULT_TRIM_OPTIONS, keptSlots: 100, keptBytes: 10_000, lagFactor: 4, stepSlots: 10 };

const facts = (changes: Partial<TrimFacts> = {}): TrimFacts => ({
  imageSlot: 1_000,
  trimmedThroughSlot: 0,
  bytesPerSlot: 10,
  connected: [],
  served: [],
  unreachable: [],
  segments: [],
  diskLevel: 'ok',
  ...changes,
});

const target = (changes: Partial<TrimFacts> = {}) => trimTarget(facts(changes), options);

describe('trim policy', () => {
  it('keeps the last slots below the checkpoint', () => {
    expect(target()).toBe(900);
  });

  it('keeps fewer slots when they are large', () => {
    expect(target({ bytesPerSlot: 1_000 })).toBe(990);
  });

  it('does not trim a few slots, or a short log', () => {
    expect(target({ trimmedThroughSlot: 891 })).toBeUndefined();
    expect(target({ trimmedThroughSlot: 890 })).toBe(900);
    expect(target({ imageSlot: 50 })).toBeUndefined();
  });

  it('a connected member that is a little behind keeps what it needs', () => {
    expect(target({ connected: [995, 700] })).toBe(700);
  });

  it('no slots are kept for a connected member that is far behind: a snapshot is cheaper (P19)', () => {
    expect(target({ connected: [599] })).toBe(900);
    expect(target({ connected: [600] })).toBe(600);
  });

  it('the slots after a snapshot are kept while a member fetches it, however long that takes (P19)', () => {
    expect(target({ connected: [3], served: [400] })).toBe(400);
  });

  it('with little disk space, no extra slots are kept for lagging members', () => {
    expect(target({ connected: [700], served: [400], diskLevel: 'low' })).toBe(900);
  });

  it('a few large entries are trimmed without waiting for more', () => {
    expect(target({ imageSlot: 5, bytesPerSlot: 5_000 })).toBe(3);
  });

  it('the size limit holds when a few large entries follow many small ones', () => {
    const segments = [995, 996, 997, 998, 1_001].map((throughSlot) => ({ throughSlot, sizeBytes: 6_000 }));
    expect(target({ segments, trimmedThroughSlot: 994 })).toBe(996);
    expect(target({ segments, connected: [950] })).toBe(950);
  });

  it('with little disk space, the log keeps only what a member lacks', () => {
    expect(target({ diskLevel: 'low' })).toBe(1_000);
    expect(target({ diskLevel: 'low', connected: [990], unreachable: [950] })).toBe(950);
    expect(target({ diskLevel: 'low', trimmedThroughSlot: 500, unreachable: [400] })).toBe(1_000);
  });

  it('a full disk is trimmed only if that frees a segment, and keeps nothing for unreachable members', () => {
    const full = { diskLevel: 'full', connected: [990], unreachable: [950] } as const;
    expect(target({ ...full, segments: [{ throughSlot: 980, sizeBytes: 1 }] })).toBe(990);
    expect(target({ ...full, segments: [{ throughSlot: 995, sizeBytes: 1 }] })).toBeUndefined();
  });

  it('never goes above the checkpoint (I7), whatever members know', () => {
    expect(target({ connected: [5_000], served: [5_000], bytesPerSlot: 1e9 })).toBe(1_000);
  });
});
