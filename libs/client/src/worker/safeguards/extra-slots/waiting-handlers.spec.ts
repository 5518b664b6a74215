import type { Job } from '../../../generated/api-types.js';
import { WaitingHandlers } from './waiting-handlers.js';

const SWEEP_INTERVAL_MS = 100;

/** A worker with the handlers `book`, `chapter` and `page`, whose time the test advances. */
class Bench {
  readonly log: string[] = [];
  readonly running = new Set<string>();
  readonly waiting: WaitingHandlers;
  private nowMs = 0;

  constructor(capacity: number) {
    this.waiting = new WaitingHandlers(new Set(['book', 'chapter', 'page']), {
      capacity: () => capacity,
      clock: { monotonicMs: () => this.nowMs },
      isRunning: ({ jobId }) => this.running.has(jobId),
      takesJobs: () => true,
      onChange: () => undefined,
    });
  }

  /** Starts a handler that waits for a ready job of the handler `awaited`. Returns the function that ends the wait. */
  start(jobId: string, handler: string, awaited: string): () => void {
    const heldUp = [{ jobId: `child-of-${jobId}`, state: 'ready', spec: { handler: { handler: awaited } } } as Job];
    this.running.add(jobId);
    const attempt = {
      jobId,
      fencingToken: jobId,
      handlerName: handler,
      log: (text: string) => void this.log.push(text),
    };
    return this.waiting.startWait(attempt, { findHeldUp: () => Promise.resolve(heldUp) });
  }

  async advance(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += SWEEP_INTERVAL_MS) {
      this.nowMs += SWEEP_INTERVAL_MS;
      this.waiting.sweep();
      await new Promise(setImmediate);
    }
  }
}

beforeEach(() => jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined));
afterEach(() => jest.restoreAllMocks());

it('a worker offers one more slot for the awaited handler, but only while all of its handlers wait', async () => {
  const bench = new Bench(2);
  bench.start('j1', 'book', 'page');
  await bench.advance(2_000);
  expect(bench.waiting.extraSlots).toBeUndefined();
  bench.start('j2', 'book', 'page');
  await bench.advance(2_000);
  expect(bench.waiting.extraSlots).toEqual({ count: 1, handlers: ['page'] });
  bench.running.delete('j1');
  await bench.advance(SWEEP_INTERVAL_MS);
  expect(bench.waiting.extraSlots).toBeUndefined();
});

it('the extra slot outlasts the pause between two waits, but not a handler that has gone back to work', async () => {
  const bench = new Bench(1);
  const endWait = bench.start('j1', 'book', 'page');
  await bench.advance(2_000);
  endWait();
  await bench.advance(1_000);
  expect(bench.waiting.extraSlots).toBeDefined();
  await bench.advance(5_000);
  expect(bench.waiting.extraSlots).toBeUndefined();
});

it('with nested waits, the extra slot goes to the innermost handler', async () => {
  const bench = new Bench(1);
  bench.start('j1', 'book', 'chapter');
  bench.start('j2', 'chapter', 'page');
  await bench.advance(2_000);
  expect(bench.waiting.extraSlots).toEqual({ count: 2, handlers: ['page'] });
});

it('a handler that waits for its own kind gets a limited number of extra slots', async () => {
  const bench = new Bench(1);
  for (let number = 0; number < 100; number += 1) bench.start(`j${number}`, 'book', 'book');
  await bench.advance(2_000);
  expect(bench.waiting.extraSlots).toEqual({ count: 64, handlers: ['book'] });
});

it("a wait for another worker's job adds no slot, and is logged once if that job doesn't start", async () => {
  const bench = new Bench(1);
  bench.start('j1', 'book', 'print');
  await bench.advance(9_000);
  expect(bench.log).toEqual([]);
  await bench.advance(20_000);
  expect(bench.log).toEqual([expect.stringMatching(/deadlock.*synod job explain child-of-j1/)]);
  expect(bench.waiting.extraSlots).toBeUndefined();
});
