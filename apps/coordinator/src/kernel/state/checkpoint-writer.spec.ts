import type { StateChange } from '@synod/jobs';
import type { CheckpointBatch } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { aComponent, advance, quiet, settled } from '../../testing/basics.spec-support.js';
import { WorkPerTurn } from '../../testing/turns.spec-support.js';
import { CheckpointWriter, ENCODE_SLICE_BYTES } from './checkpoint-writer.js';

/** A fake state of numbered records, and a store whose writes the test can delay. */
class Harness {
  readonly encoded = new WorkPerTurn();
  recordBytes = 0;
  changedBytes = 0;
  readonly clock = new VirtualClock();
  readonly written: CheckpointBatch[] = [];
  readonly flushed: number[] = [];
  readonly failures: unknown[] = [];
  readonly changed = new Map<string, number>();
  readonly hashed: number[] = [];
  readonly outdated: string[] = [];
  appliedSlot = 0;
  history: Promise<void> = Promise.resolve();
  held: { resolve: () => void; reject: (error: Error) => void }[] = [];
  holds = false;
  mayWrite = true;
  rest = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  readonly component = aComponent(this.clock);
  unencodable: unknown;
  readonly writer: CheckpointWriter;

  constructor() {
    this.writer = new CheckpointWriter(
      { maxChanges: 5, maxBytes: 1_000, maxDelayMs: 1_000, rewriteDelayMs: 100, encodeSlice: 2, hashSlice: 10 },
      {
        source: () => ({
          appliedSlot: this.appliedSlot,
          changedCount: this.changed.size,
          changedBytes: this.changedBytes,
          prepareChanges: (atMost) => {
            this.hashed.push(atMost);
            return this.hashed.reduce((sum, rows) => sum + rows) >= this.changed.size;
          },
          hasOutdatedRecords: this.outdated.length > 0,
          rewriteOutdatedRecords: () => {
            for (const key of this.outdated.splice(0, 1)) this.changed.set(key, 0);
          },
          stateHash: () => `hash-${String(this.appliedSlot)}`,
          takeChanges: (): readonly StateChange[] => {
            const taken = [...this.changed].map(([key, value]) => ({ key, value }));
            this.changed.clear();
            return taken;
          },
        }),
        store: {
          write: async (batch) => {
            if (this.holds) await new Promise<void>((resolve, reject) => this.held.push({ resolve, reject }));
            this.written.push(batch);
          },
        },
        encode: ({ key, value }) => {
          this.encoded.count();
          if (value === this.unencodable) throw new Error('bug');
          return { key, bytes: Buffer.from(String(value).padEnd(this.recordBytes)) };
        },
        prepared: () => this.history,
        mayWrite: () => this.mayWrite,
        newPacer: () => ({ rest: () => this.rest() }),
        flushed: (slot) => this.flushed.push(slot),
        failed: (error) => this.failures.push(error),
        clock: this.clock,
        timers: this.clock,
        logger: quiet,
        component: this.component,
      },
    );
  }

  apply(...keys: readonly string[]): void {
    this.appliedSlot += 1;
    for (const key of keys) this.changed.set(key, this.appliedSlot);
    this.writer.applied();
  }

  async release(): Promise<void> {
    for (const { resolve } of this.held.splice(0)) resolve();
    await settled();
    await settled();
  }
}

const keysOf = (batch: CheckpointBatch | undefined) => batch?.changes.map(({ key }) => key);

describe('checkpoint writer', () => {
  it('a batch has one applied slot, its hash, and all changes up to it', async () => {
    const { apply, clock, written, flushed } = bound(new Harness());
    apply('a');
    apply('b', 'a');
    await advance(clock, 990);
    expect(written).toEqual([]);
    await advance(clock, 20);
    expect(written).toMatchObject([{ slot: 2, stateHash: 'hash-2' }]);
    expect(keysOf(written[0])?.sort()).toEqual(['a', 'b']);
    expect(flushed).toEqual([2]);
  });

  it('outdated records are rewritten a few at a time, also when no further entry is applied', async () => {
    const harness = new Harness();
    harness.outdated.push('x', 'y', 'z');
    harness.apply('a');
    await advance(harness.clock, 900);
    expect(harness.written.map(keysOf)).toEqual([['a', 'x'], ['y'], ['z']]);
    expect(harness.flushed).toEqual([1, 1, 1]);
  });

  it('outdated records are left alone while the disk is full', async () => {
    const harness = new Harness();
    harness.outdated.push('x');
    harness.mayWrite = false;
    harness.apply('a');
    await advance(harness.clock, 3_000);
    expect(harness.outdated).toEqual(['x']);
    harness.mayWrite = true;
    await advance(harness.clock, 1_500);
    expect(harness.written.map(keysOf)).toEqual([['a', 'x']]);
  });

  it('a few large jobs are written without the delay', async () => {
    const harness = new Harness();
    harness.changedBytes = 1_000;
    harness.apply('a');
    await settled();
    await settled();
    expect(harness.flushed).toEqual([1]);
  });

  it('many changes are written without the delay, but only after this turn of the event loop', async () => {
    const harness = new Harness();
    harness.apply('a', 'b', 'c', 'd', 'e');
    expect(harness.changed.size).toBe(5);
    await settled();
    expect(harness.written).toMatchObject([{ slot: 1 }]);
    expect(harness.written[0]?.changes).toHaveLength(5);
  });

  it('many changes are hashed in slices, with pauses, before the batch is cut', async () => {
    const harness = new Harness();
    harness.apply(...Array.from({ length: 25 }, (_, at) => `r${at}`));
    await new Promise((resolve) => setImmediate(resolve));
    harness.apply('late');
    await harness.writer.written();
    expect(harness.hashed).toEqual([10, 10, 10]);
    expect(harness.written).toMatchObject([{ slot: 2 }]);
    expect(keysOf(harness.written[0])).toContain('late');
  });

  it('one batch is written at a time, and changes made meanwhile are merged by record', async () => {
    const harness = new Harness();
    harness.holds = true;
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    for (let round = 0; round < 50; round += 1) harness.apply('a', 'b', 'c', 'd', 'e', 'f');
    await advance(harness.clock, 5_000, 500);
    expect(harness.held).toHaveLength(1);
    await harness.release();
    await harness.release();
    expect(harness.written.map(({ slot }) => slot)).toEqual([1, 51]);
    expect(keysOf(harness.written[1])?.sort()).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    expect(harness.flushed).toEqual([1, 51]);
  });

  it('no checkpoint is written before the history of the jobs that left the state is on disk', async () => {
    const harness = new Harness();
    let written = (): void => undefined;
    harness.history = new Promise((resolve) => (written = resolve));
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    expect(harness.written).toEqual([]);
    written();
    await settled();
    expect(harness.written).toHaveLength(1);
  });

  it.each([
    ['once', 1],
    ['without end, and more quickly than they are prepared at first', Infinity],
  ])('rows that come while a batch is prepared are not left to its cut: %s', async (_how, bursts) => {
    const harness = new Harness();
    for (let turn = 0; harness.hashed.length === 0 || harness.changed.size > 0; turn += 1) {
      if (turn <= bursts) harness.apply(...Array.from({ length: 40 }, (_, key) => `${turn}.${key}`));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await harness.writer.written();
    const prepared = harness.hashed.reduce((sum, rows) => sum + rows);
    expect(prepared / harness.written.at(-1)!.changes.length).toBeGreaterThan(0.85);
  });

  it('pause finishes the current batch and starts no other until resume', async () => {
    const harness = new Harness();
    harness.holds = true;
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    let paused = false;
    void harness.writer.pause().then(() => (paused = true));
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    expect(paused).toBe(false);
    await harness.release();
    expect(paused).toBe(true);
    await advance(harness.clock, 5_000, 500);
    expect(harness.held).toEqual([]);
    expect(harness.written).toHaveLength(1);
    harness.holds = false;
    harness.writer.resume();
    await settled();
    expect(harness.written.map(({ slot }) => slot)).toEqual([1, 2]);
  });

  it('stop waits for the current batch and writes a final one with all applied changes', async () => {
    const harness = new Harness();
    harness.holds = true;
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    harness.apply('b');
    const stopped = harness.writer.stop();
    await harness.release();
    await harness.release();
    await stopped;
    expect(harness.written.map(({ slot }) => slot)).toEqual([1, 2]);
    harness.apply('a', 'b', 'c', 'd', 'e');
    await advance(harness.clock, 5_000, 500);
    expect(harness.held).toEqual([]);
  });

  it('a stop while the state is being replaced writes nothing of it', async () => {
    const harness = new Harness();
    harness.apply('a');
    await harness.writer.pause();
    await harness.writer.stop();
    expect(harness.written).toEqual([]);
  });

  it('nothing is written to a full disk, even on stop; the changes are written once there is room (P15)', async () => {
    const harness = new Harness();
    harness.mayWrite = false;
    harness.apply('a', 'b', 'c', 'd', 'e');
    await advance(harness.clock, 5_000, 500);
    expect(harness.written).toEqual([]);
    harness.mayWrite = true;
    await advance(harness.clock, 1_500, 500);
    expect(harness.written).toHaveLength(1);
    harness.mayWrite = false;
    harness.apply('a');
    await harness.writer.stop();
    expect(harness.written).toHaveLength(1);
  });

  it('a write that has begun stores nothing if an entry throws while its changes are hashed', async () => {
    const harness = new Harness();
    harness.apply(...Array.from({ length: 25 }, (_, at) => `r${at}`));
    await new Promise((resolve) => setImmediate(resolve));
    harness.mayWrite = false;
    await harness.writer.written();
    expect(harness.written).toEqual([]);
  });

  it.each([
    ['small records are encoded a slice at a time', 1, 2],
    ['large records are encoded one at a time', ENCODE_SLICE_BYTES, 1],
  ])('%s', async (_claim, recordBytes, most) => {
    const harness = new Harness();
    harness.recordBytes = recordBytes;
    harness.apply('a', 'b', 'c', 'd');
    await harness.writer.flush();
    expect(harness.encoded).toMatchObject({ total: 4, most });
  });

  it('a flush that fails during the encoding is handled at once, so that its rejection is never unhandled', async () => {
    const harness = new Harness();
    let failFlush: (error: Error) => void = () => undefined;
    harness.history = new Promise((_resolve, reject) => (failFlush = reject));
    harness.rest = () => new Promise(() => undefined);
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    failFlush(new Error('EIO'));
    await settled();
    expect(harness.component.degradation?.reason).toContain('EIO');
    expect(harness.written).toEqual([]);
  });

  it('a record that cannot be encoded postpones the checkpoint, and a later one has all changes', async () => {
    const harness = new Harness();
    harness.unencodable = 2;
    harness.apply('a');
    harness.apply('bad');
    await harness.writer.flush();
    expect([harness.written, harness.flushed, harness.failures]).toEqual([[], [], []]);
    expect(harness.component.degradation?.failures).toBe(1);
    harness.apply('bad', 'b');
    await harness.writer.flush();
    const changes = harness.written[0]?.changes.map(({ key, bytes }) => `${key}=${String(bytes).trim()}`);
    expect([changes, harness.flushed]).toEqual([['a=1', 'bad=3', 'b=3'], [3]]);
    expect(harness.component.degradation).toBeUndefined();
  });

  it('tells why checkpoints fail and how much they have postponed, until one is written', async () => {
    const harness = new Harness();
    harness.changedBytes = 300;
    for (const key of ['a', 'b']) {
      harness.apply(key);
      harness.history = Promise.reject(new Error('not written'));
      await harness.writer.flush();
    }
    expect(harness.writer.setback).toEqual({ cause: 'not written', postponedBytes: 600 });
    harness.history = Promise.resolve();
    await harness.writer.flush();
    expect(harness.writer.setback).toBeUndefined();
  });

  it('a checkpoint that the history holds back is written later, even if nothing else changes', async () => {
    const harness = new Harness();
    harness.apply('a');
    harness.history = Promise.reject(new Error('not written'));
    await harness.writer.flush();
    expect(harness.flushed).toEqual([]);
    harness.history = Promise.resolve();
    harness.clock.advance(1_000);
    await harness.writer.written();
    expect(harness.written.map(({ changes }) => changes.map(({ key }) => key))).toEqual([['a']]);
  });

  it('a failed write is reported as failed, and not as flushed', async () => {
    const harness = new Harness();
    harness.holds = true;
    harness.apply('a', 'b', 'c', 'd', 'e');
    await settled();
    harness.held[0]?.reject(new Error('EIO'));
    await settled();
    expect(harness.failures).toHaveLength(1);
    expect(harness.flushed).toEqual([]);
  });
});

function bound(harness: Harness) {
  const { clock, written, flushed } = harness;
  return { apply: harness.apply.bind(harness), clock, written, flushed };
}
