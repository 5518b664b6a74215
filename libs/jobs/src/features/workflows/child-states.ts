import { damaged } from '../../record-declarations/shape.js';

const STATES = ['waiting', 'ready', 'running', 'succeeded', 'failed', 'cancelled', 'skipped'] as const;
/** `waiting`: it is no job yet. `ready`: it is one, and no worker has it. */
export type PartState = (typeof STATES)[number];

/** One for each state; they lie on the disk. */
const LETTERS = 'wqrsfck';
const CHUNK_SIZE = 4_096;

/** Neighbours in the same state. */
export interface StateRun {
  readonly from: number;
  readonly length: number;
  readonly state: PartState;
}

export function hasEnded(state: PartState): boolean {
  return state !== 'waiting' && state !== 'ready' && state !== 'running';
}

/**
 * The state of each part. A chunk of 4,096 is a text of runs, such as `4000sf95s`, and has a byte for each part only while it changes. A million
 * parts take about a kilobyte when they end alike, and a megabyte at the worst.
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
  /** No part below this one is waiting. */
  private lowestWaiting = 0;

  /** Without `written`, all are waiting. Throws `recordDamaged`. */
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

  get(index: number): PartState {
    return STATES[this.bytesAround(index)[index % CHUNK_SIZE] as number] as PartState;
  }

  set(index: number, state: PartState): void {
    this.counts[this.get(index)] -= 1;
    this.counts[state] += 1;
    this.bytesAround(index)[index % CHUNK_SIZE] = STATES.indexOf(state);
    if (state === 'waiting') this.lowestWaiting = Math.min(this.lowestWaiting, index);
  }

  /** All parts in one state get another. Runs that become alike are joined, so that equal states are always equal texts. */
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

  /** There must be one. */
  firstWaiting(): number {
    for (;;) {
      const within = this.lowestWaiting % CHUNK_SIZE;
      const found = this.bytesAround(this.lowestWaiting).indexOf(0, within);
      this.lowestWaiting += (found < 0 ? CHUNK_SIZE : found) - within;
      if (found >= 0) return this.lowestWaiting;
    }
  }

  /** By rising index; a run ends with its chunk. */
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
