import type { BacklogUsage, IncidentRecord } from '@synod/jobs';
import { BacklogAlert } from './backlog-alert.js';

const EMPTY: BacklogUsage = { jobs: 0, maxJobs: 100, usedBytes: 0, budgetBytes: 100 };
const NO_KEYS = { pools: () => [], reservations: () => ({ keys: 0, maxKeys: 100, largest: undefined }) };
const OPEN = [{ subject: { kind: 'backlog' }, isOver: false } as IncidentRecord];

describe('the alert about the backlog', () => {
  it.each([
    ['jobs', 80, 1_000, '80% of its limit of 100 jobs'],
    ['usedBytes', 80, 1_000, '80% of its budget of 100 B'],
    ['usedBytes', 50, 100, '50% of the 100 B of memory of c1'],
  ])('is raised once when %s reaches %d, and cleared well below that', (field, threshold, memoryBytes, text) => {
    const alert = new BacklogAlert({ id: 'c1', memoryBytes }, NO_KEYS);
    const at = (offset: number) => ({ ...EMPTY, [field]: threshold + offset });
    const raised = { warnings: [expect.stringContaining(text)] };
    expect(alert.review(at(-1), [])).toBeUndefined();
    expect(alert.review(at(0), [])).toEqual(raised);
    expect(alert.review(at(-9), OPEN)).toBeUndefined();
    expect(alert.review(at(0), OPEN)).toBeUndefined();
    expect(alert.review(at(-11), OPEN)).toEqual({ warnings: [] });
    expect(alert.review(at(-11), [])).toBeUndefined();
    expect(alert.review(at(0), [])).toEqual(raised);
  });

  it('names the voter whose memory is the limit, and a reserve that is used up', () => {
    const alert = new BacklogAlert({ id: 'c1', memoryBytes: 1_000 }, NO_KEYS);
    const limitedBy = { memberId: 'c2', kind: 'heap' } as const;
    const reserve = { ...limitedBy, sizeBytes: 25, roomBytes: -1 };
    expect(alert.review({ ...EMPTY, usedBytes: 80, limitedBy, reserve }, [])?.warnings).toEqual([
      expect.stringContaining('80% of the 100 B that the JavaScript heap of coordinator c2 allows'),
      expect.stringContaining('used up the reserve'),
    ]);
  });

  it('is raised when idempotency keys take 70% of their room, and cleared well below that', () => {
    const pool = { kind: 'user' as const, keys: 70, maxKeys: 100, largest: { queue: 'orders', keys: 65 } };
    const alert = new BacklogAlert({ id: 'c1', memoryBytes: 1_000 }, { ...NO_KEYS, pools: () => [pool] });
    expect(alert.review(EMPTY, [])).toEqual({ warnings: [expect.stringContaining('the queue orders has 65')] });
    pool.keys = 61;
    expect(alert.review(EMPTY, OPEN)).toBeUndefined();
    pool.keys = 59;
    expect(alert.review(EMPTY, OPEN)).toEqual({ warnings: [] });
  });
});
