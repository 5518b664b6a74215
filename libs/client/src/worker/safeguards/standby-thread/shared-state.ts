/** What the standby thread knows about a running handler. */
export interface RunningHandler {
  /** When the handler started, in Unix milliseconds. */
  readonly startedAtMs: number;
  /** When the attempt times out, on the main thread's monotonic clock. */
  readonly timesOutAtMs: number;
  readonly killGraceMs: number;
  readonly leaseMs: number;
}

// The buffer consists of 64-bit words: a header, and then one row for each slot of the worker's capacity.
const PULSES = 0;
const HOLDS_ATTEMPTS = 1;
const STARTED_THROUGH = 2;
const GIVEN_BACK_THROUGH = 3;
const HEADER_WORDS = 4;

// A row begins with the attempt's fencing token, which is 0 in a free row.
const STARTED_AT = 1;
const TIMES_OUT_AT = 2;
const KILL_GRACE = 3;
const LEASE = 4;
const ROW_WORDS = 5;

/**
 * The memory that the main thread shares with the standby thread. A message for each job would cost far more.
 *
 * An attempt that the standby thread gives back may run elsewhere at once, so the main thread must never start it. Each
 * thread therefore first publishes the fencing token that it claims, and then reads the other thread's claim. Atomic
 * operations have one global order, so at least one thread sees the other's claim and yields. If both yield, the main
 * thread gives the attempt back.
 */
export class SharedState {
  private readonly integers: BigUint64Array;
  private readonly floats: Float64Array;

  static forCapacity(capacity: number): SharedState {
    return new SharedState(new SharedArrayBuffer(8 * (HEADER_WORDS + capacity * ROW_WORDS)));
  }

  constructor(readonly buffer: SharedArrayBuffer) {
    this.integers = new BigUint64Array(buffer);
    this.floats = new Float64Array(buffer);
  }

  /** A count that keeps growing while the main thread's event loop runs. */
  get pulses(): bigint {
    return Atomics.load(this.integers, PULSES);
  }

  pulse(): void {
    Atomics.add(this.integers, PULSES, 1n);
  }

  /** Whether the worker has an attempt whose end the cluster has not acknowledged, or a stopped handler that still runs. */
  get holdsAttempts(): boolean {
    return Atomics.load(this.integers, HOLDS_ATTEMPTS) === 1n;
  }

  set holdsAttempts(holds: boolean) {
    Atomics.store(this.integers, HOLDS_ATTEMPTS, holds ? 1n : 0n);
  }

  /** Used by the main thread. Returns false if the standby thread may have given the attempt back. */
  claimToStart(token: bigint): boolean {
    this.raise(STARTED_THROUGH, token);
    return Atomics.load(this.integers, GIVEN_BACK_THROUGH) < token;
  }

  /** Used by the standby thread. Returns false if the main thread may have started the attempt. */
  claimToGiveBack(token: bigint): boolean {
    if (Atomics.load(this.integers, STARTED_THROUGH) >= token) return false;
    this.raise(GIVEN_BACK_THROUGH, token);
    return Atomics.load(this.integers, STARTED_THROUGH) < token;
  }

  occupy(slot: number, token: bigint, handler: RunningHandler): void {
    const row = HEADER_WORDS + slot * ROW_WORDS;
    this.floats[row + STARTED_AT] = handler.startedAtMs;
    this.floats[row + TIMES_OUT_AT] = handler.timesOutAtMs;
    this.floats[row + KILL_GRACE] = handler.killGraceMs;
    this.floats[row + LEASE] = handler.leaseMs;
    Atomics.store(this.integers, row, token);
  }

  moveTimeout(slot: number, timesOutAtMs: number): void {
    this.floats[HEADER_WORDS + slot * ROW_WORDS + TIMES_OUT_AT] = timesOutAtMs;
  }

  vacate(slot: number): void {
    Atomics.store(this.integers, HEADER_WORDS + slot * ROW_WORDS, 0n);
  }

  /** Returns the running handlers by fencing token. */
  runningHandlers(): Map<string, RunningHandler> {
    const running = new Map<string, RunningHandler>();
    for (let row = HEADER_WORDS; row < this.integers.length; row += ROW_WORDS) {
      const token = Atomics.load(this.integers, row);
      if (token === 0n) continue;
      const field = (offset: number): number => this.floats[row + offset] as number;
      const handler = {
        startedAtMs: field(STARTED_AT),
        timesOutAtMs: field(TIMES_OUT_AT),
        killGraceMs: field(KILL_GRACE),
        leaseMs: field(LEASE),
      };
      // The main thread may have given the row to another attempt in the meantime.
      if (Atomics.load(this.integers, row) === token) running.set(String(token), handler);
    }
    return running;
  }

  /** Raises a word that only the calling thread writes. */
  private raise(word: number, token: bigint): void {
    if (Atomics.load(this.integers, word) < token) Atomics.store(this.integers, word, token);
  }
}
