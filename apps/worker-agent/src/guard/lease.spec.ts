import { Bench, order } from './bench.spec-support.js';

describe('a worker lease under a guard that was frozen', () => {
  test('an order that outlived its lease in the socket never runs, and is answered as lost', async () => {
    const bench = new Bench();
    await bench.start(bench.nowMs - order.leaseMs);
    expect(bench.launched).toBe(0);
    expect(bench.ending).toMatchObject({ outcome: 'lost', message: 'its worker lease lapsed', startedAtMs: null });
  });

  test('an order runs while a moment of its lease is left', async () => {
    const bench = new Bench();
    await bench.start(bench.nowMs - order.leaseMs + 1);
    expect(bench.launched).toBe(1);
    expect(bench.ending).toBeUndefined();
  });

  test('a heartbeat that was sent in time but reaches the guard too late does not revive the lease', async () => {
    const bench = new Bench();
    const startedMs = bench.nowMs;
    await bench.start(startedMs);
    bench.nowMs = startedMs + order.leaseMs + 500;
    await bench.heard(startedMs + order.leaseMs - 100);
    expect(bench.signals).toEqual(['SIGKILL']);
    expect(bench.ending).toMatchObject({ outcome: 'lost', message: 'its worker lease lapsed' });
  });

  test('a timely heartbeat extends the lease, counted from when the heartbeat was sent', async () => {
    const bench = new Bench();
    const startedMs = bench.nowMs;
    await bench.start(startedMs);
    bench.nowMs = startedMs + 2_000;
    await bench.heard(startedMs + 1_000);
    bench.nowMs = startedMs + 3_200;
    await bench.heard(startedMs + 1_000);
    expect(bench.signals).toEqual([]);
    bench.nowMs = startedMs + 1_000 + order.leaseMs;
    await bench.heard(startedMs + 3_000);
    expect(bench.signals).toEqual(['SIGKILL']);
  });
});
