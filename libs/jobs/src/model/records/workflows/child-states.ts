import { damaged } from '../../../record-declarations/shape.js';

const STATES = ['waiting', 'ready', 'running', 'succeeded', 'failed', 'cancelled', 'skipped'] as const;
/**
 * The state of a child job of a workflow or array. `waiting` means that the job is not created yet. `ready` means that
 * it exists but is not assigned to a worker.
 */
export type PartState = (typeof STATES)[number];

/**
 * The letter that encodes each child job state, in the order of `STATES`. The letters are stored on disk, so they must
 * not change.
 */
const LETTERS = 'wqrsfck';
const CHUNK_SIZE = 4_096;

/** A run of consecutive children in the same state. */
export interface StateRun {
  readonly from: number;
  readonly length: number;
  readonly state: PartState;
}

export function hasEnded(state: PartState): boolean {
  return state !== 'waiting' && state !== 'ready' && state !== 'running';
}

/**
 * Stores the states of all child jobs of one parent compactly. Each chunk of 4,096 children is a run-length encoded
 * string: `4000sf95s` means 4,000 succeeded, one failed, then 95 succeeded. A chunk is expanded to one byte per child
 * only while in use. A million children take about a kilobyte if they all finish the same way, and a megabyte at worst.
 */
export class ChildStates {
  readonly counts: Record<PartState, number> = {
    waiting: 0,
    ready: 0,
    running: 0,
    succeeded: 0,
    failed: 0,
    cancelled: 0,
    skipped: 0,
  };
  private readonly chunks: string[];
  private readonly open = new Map<number, Uint8Array>();
  /** The index at which the search for a waiting child starts. No child with a lower index is waiting. */
  private lowestWaiting = 0;

  /**
   * Creates the states of `size` children: decoded from `written` if given, and otherwise all `waiting`. Throws
   * `recordDamaged` if `written` is invalid.
   */
  constructor(
    readonly size: number,
    written?: readonly string[],
  ) {
    this.chunks =
      written?.slice() ?? Array.from({ length: Math.ceil(size / CHUNK_SIZE) }, (_, at) => runText(this.sizeOf(at), 0));
    let total = 0;
    for (const { length, state } of this.runs()) {
      this.counts[state] += length;
      total += length;
    }
    if (total !== size) throw damaged('does not hold the state of each child job');
  }

  /** How many children have failed or were cancelled. */
  get unsuccessful(): number {
    return this.counts.failed + this.counts.cancelled;
  }

  get(index: number): PartState {
    return STATES[this.bytesAround(index)[index % CHUNK_SIZE] as number] as PartState;
  }

  set(index: number, state: PartState): void {
    this.counts[this.get(index)] -= 1;
    this.counts[state] += 1;
    this.bytesAround(index)[index % CHUNK_SIZE] = STATES.indexOf(state);
    if (state === 'waiting') this.lowestWaiting = Math.min(this.lowestWaiting, index);
  }

  /**
   * Moves all children in state `from` to state `to`. Neighbouring runs that end up in the same state are merged, so
   * that the same states always have the same run-length encoding.
   */
  replace(from: PartState, to: PartState): void {
    if (this.counts[from] === 0) return;
    const old = STATES.indexOf(from);
    const code = STATES.indexOf(to);
    for (const [at, chunk] of this.write().entries()) {
      const runs: [length: number, code: number][] = [];
      for (const [length, was] of runsOf(chunk)) {
        const is = was === old ? code : was;
        const last = runs.at(-1);
        if (last?.[1] === is) last[0] += length;
        else runs.push([length, is]);
      }
      this.chunks[at] = runs.map((run) => runText(...run)).join('');
    }
    this.counts[to] += this.counts[from];
    this.counts[from] = 0;
    this.lowestWaiting = 0;
  }

  /** Returns the index of the first waiting child. At least one child must be waiting. */
  firstWaiting(): number {
    for (;;) {
      const within = this.lowestWaiting % CHUNK_SIZE;
      const found = this.bytesAround(this.lowestWaiting).indexOf(0, within);
      this.lowestWaiting += (found < 0 ? CHUNK_SIZE : found) - within;
      if (found >= 0) return this.lowestWaiting;
    }
  }

  /**
   * Yields each run of consecutive children in the same state, in index order. States are stored in chunks, and a run
   * that spans chunks is yielded in pieces.
   */
  *runs(): Generator<StateRun> {
    let from = 0;
    for (const chunk of this.write()) {
      for (const [length, code] of runsOf(chunk)) {
        yield { from, length, state: STATES[code] as PartState };
        from += length;
      }
    }
  }

  write(): readonly string[] {
    for (const [at, bytes] of this.open) this.chunks[at] = chunkText(bytes);
    this.open.clear();
    return this.chunks.slice();
  }

  private sizeOf(chunk: number): number {
    return Math.min(CHUNK_SIZE, this.size - chunk * CHUNK_SIZE);
  }

  private bytesAround(index: number): Uint8Array {
    const at = Math.floor(index / CHUNK_SIZE);
    let bytes = this.open.get(at);
    if (bytes === undefined) {
      bytes = new Uint8Array(this.sizeOf(at));
      let from = 0;
      for (const [length, code] of runsOf(this.chunks[at] as string)) bytes.fill(code, from, (from += length));
      this.open.set(at, bytes);
    }
    return bytes;
  }
}

function* runsOf(chunk: string): Generator<readonly [length: number, code: number]> {
  let length = 0;
  for (const character of chunk) {
    const code = LETTERS.indexOf(character);
    if (code >= 0) yield [length || 1, code];
    length = code >= 0 ? 0 : length * 10 + Number(character);
  }
}

function runText(length: number, code: number): string {
  return `${length === 1 ? '' : length}${LETTERS.charAt(code)}`;
}

function chunkText(bytes: Uint8Array): string {
  const runs: string[] = [];
  for (let from = 0, at = 1; at <= bytes.length; at += 1) {
    if (at < bytes.length && bytes[at] === bytes[from]) continue;
    runs.push(runText(at - from, bytes[from] as number));
    from = at;
  }
  return runs.join('');
}
