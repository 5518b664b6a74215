import { WorkerLease, workerLeaseMs } from './lease.js';

describe('the length of a worker lease', () => {
  it.each([
    [3_000, 2_300],
    [10_000, 9_300],
    [100_000, 99_300],
    [600_000, 598_300],
    [86_400_000, 86_226_700],
  ])('of a job that is lost after %i ms is %i ms', (lostAfterMs, leaseMs) => {
    expect(workerLeaseMs(lostAfterMs)).toBe(leaseMs);
  });

  it('ends, at any lostAfter and with clocks 2 in 1,000 apart, half a second before the coordinators stop waiting', () => {
    for (let lostAfterMs = 3_000; lostAfterMs <= 86_400_000; lostAfterMs = Math.ceil(lostAfterMs * 1.1)) {
      // Assume that the worker's clock runs 0.2% slow, so that its lease really lasts 1.002 times as long.
      expect(workerLeaseMs(lostAfterMs) * 1.002 + 490).toBeLessThanOrEqual(lostAfterMs);
    }
  });

  it('is at least 1 ms, even if lostAfter is shorter than the margin', () => {
    expect(workerLeaseMs(100)).toBe(1);
  });
});

describe('a worker lease', () => {
  /** A lease with an open session whose Hello was sent at this time. */
  function leaseSince(helloSentAtMs: number): WorkerLease {
    const lease = new WorkerLease();
    lease.helloSent(helloSentAtMs);
    lease.welcomed();
    return lease;
  }

  test('runs from the moment the last acknowledged heartbeat was sent, not from its answer', () => {
    const lease = leaseSince(0);
    expect(lease.heard(1_000, 1_900)).toBe(true);
    expect(lease.hasLapsed(2_300, 3_299)).toBe(false);
    expect(lease.hasLapsed(2_300, 3_300)).toBe(true);
    expect(lease.hasLapsed(Infinity, 1e12)).toBe(false);
    expect(lease.heard(500, 3_300)).toBe(false);
    expect(lease.heardAtMs).toBe(1_000);
  });

  test('is sure while no gap is as long as the lease, counted from when heartbeats were sent', () => {
    const lease = leaseSince(1_000);
    lease.heard(2_000, 2_100);
    lease.heard(3_000, 4_299);
    expect(lease.isSure(2_300, 5_299)).toBe(true);
    expect(lease.isSure(2_300, 5_300)).toBe(false);
  });

  test('stays in doubt, despite later acknowledgements, until another session opens', () => {
    const lease = leaseSince(1_000);
    lease.heard(3_400, 3_500);
    lease.heard(4_000, 4_000);
    expect(lease.isSure(2_300, 4_100)).toBe(false);
    expect(lease.isSure(3_300, 4_100)).toBe(true);
    lease.helloSent(4_100);
    expect(lease.isSure(2_300, 4_200)).toBe(false);
    lease.welcomed();
    expect(lease.isSure(2_300, 4_200)).toBe(true);
  });

  test('a gap that ends with an acknowledgement counts until that came, not until its heartbeat was sent', () => {
    const lease = leaseSince(1_000);
    lease.heard(3_000, 3_300);
    expect(lease.isSure(2_300, 3_300)).toBe(false);
  });

  test('asking records no gap, so acknowledgements that another thread has received can be added afterwards', () => {
    const lease = leaseSince(1_000);
    expect(lease.isSure(2_300, 5_000)).toBe(false);
    lease.heard(2_500, 2_600);
    lease.heard(4_000, 4_100);
    expect(lease.isSure(2_300, 5_000)).toBe(true);
  });

  test('an acknowledgement that arrives out of order does not shorten it', () => {
    const lease = leaseSince(1_000);
    lease.heard(3_000, 3_100);
    lease.heard(2_000, 3_200);
    expect(lease.isSure(2_300, 5_200)).toBe(true);
  });
});
