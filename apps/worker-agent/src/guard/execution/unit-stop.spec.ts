import { Bench, settled } from '../bench.spec-support.js';
import { SUCCESS_DELAY_MS } from './attempt.js';

async function running(): Promise<Bench> {
  const bench = new Bench();
  await bench.start(bench.nowMs);
  return bench;
}

describe('a command that ends by SIGTERM', () => {
  test('gets the outcome of a stop order that arrives while its output is still being read', async () => {
    const bench = await running();
    bench.exit(null, 'SIGTERM');
    bench.stop({ outcome: 'lost', message: 'its agent stops', immediate: false });
    await settled();
    expect(bench.ending).toMatchObject({ outcome: 'lost', message: 'its agent stops' });
  });

  test.each([0, 1])('is lost with status %i if the guard also received SIGTERM, however much earlier', async (code) => {
    const bench = await running();
    bench.guard.unitStops('SIGTERM');
    bench.nowMs += 60_000;
    bench.exit(code, null);
    await settled();
    expect(bench.ending).toMatchObject({ outcome: 'lost', message: 'its host stopped it', causedByHost: true });
  });
});

describe('a command that exits with status 0', () => {
  test('is lost if the guard receives SIGTERM a moment later', async () => {
    const bench = await running();
    bench.nowMs += 60_000;
    bench.exit(0, null);
    await settled();
    bench.guard.unitStops('SIGTERM');
    await settled();
    expect(bench.ending).toMatchObject({ outcome: 'lost', message: 'its host stopped it' });
  });

  test('has succeeded if the guard receives SIGTERM much later, before its leftovers have ended', async () => {
    const bench = await running();
    bench.exit(0, null);
    bench.nowMs += 5_000;
    bench.guard.unitStops('SIGTERM');
    await settled();
    expect(bench.ending?.outcome).toBe('succeeded');
  });
});

describe('after a SIGHUP, which the guard survives', () => {
  test.each([
    ['at once by SIGHUP', 100, null, 'SIGHUP', 'lost'],
    ['at once with status 1', 100, 1, null, 'lost'],
    ['later with status 1', 5_000, 1, null, 'failed'],
    ['later with status 0', 5_000, 0, null, 'succeeded'],
  ] as const)('a command that ends %s', async (_how, afterMs, code, signal, outcome) => {
    const bench = await running();
    bench.guard.unitStops('SIGHUP');
    bench.nowMs += afterMs;
    bench.exit(code, signal);
    await settled();
    bench.lastTimers.get(SUCCESS_DELAY_MS)?.();
    await settled();
    expect(bench.ending?.outcome).toBe(outcome);
  });
});
