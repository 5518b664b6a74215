import { SECRET_MASK } from '@synod/jobs';
import { PatternSet, START } from './pattern-set.js';
import { secretForms } from './secret-forms.js';

const MASK = Buffer.from(SECRET_MASK);
const NOTHING: Buffer = Buffer.alloc(0);
const NO_PATTERNS = new PatternSet([]);

/** The search for each list of secrets. An attempt's output streams and its result share one list, and so one search. */
const searches = new WeakMap<readonly Buffer[], PatternSet>();

/**
 * Replaces secret values in a byte stream with a placeholder, even if a secret is split across chunks. Bytes at the end
 * of a chunk are delayed only if they could be the start of a secret. Overlapping secrets become one placeholder. The
 * search takes linear time, so a job can't slow it down with crafted output.
 */
export class Masker {
  readonly #patterns: PatternSet;
  #state = START;
  #held = NOTHING;
  /** One flag for each byte of `#held`, the bytes not yet passed on: 1 if the byte is part of a secret. */
  #covered = NOTHING;
  #inMask = false;
  #hasMasked = false;

  /** `values` are the secrets to mask. {@link secretForms} lists the forms in which they are recognised. */
  constructor(values: readonly Buffer[]) {
    this.#patterns = values.length === 0 ? NO_PATTERNS : (searches.get(values) ?? new PatternSet(secretForms(values)));
    searches.set(values, this.#patterns);
  }

  /** Whether a secret was replaced in the bytes that have been passed on so far. */
  get hasMasked(): boolean {
    return this.#hasMasked;
  }

  /** Adds a chunk and returns the masked bytes that are safe to pass on. */
  push(chunk: Buffer): Buffer {
    if (this.#patterns.isEmpty) return chunk;
    const from = this.#held.length;
    this.#held = Buffer.concat([this.#held, chunk]);
    this.#covered = Buffer.concat([this.#covered, Buffer.alloc(chunk.length)]);
    this.#cover(from);
    return this.#release(this.#held.length - this.#patterns.pendingLength(this.#state));
  }

  /** Returns the bytes still held back. Call it at the end of the stream. */
  end(): Buffer {
    return this.#release(this.#held.length);
  }

  /** Searches the held bytes from offset `from` on, and flags every byte of each secret that ends there. */
  #cover(from: number): void {
    const held = this.#held;
    // The latest run of flagged bytes. Skipping it keeps the time linear when occurrences overlap.
    let runStart = 0;
    let runEnd = 0;
    for (let at = from; at < held.length; at += 1) {
      this.#state = this.#patterns.next(this.#state, held[at] ?? 0);
      const length = this.#patterns.matchLength(this.#state);
      if (length === 0) continue;
      const start = at + 1 - length;
      const extendsRun = start >= runStart && start <= runEnd;
      this.#covered.fill(1, extendsRun ? runEnd : start, at + 1);
      if (!extendsRun) runStart = start;
      runEnd = at + 1;
    }
  }

  #release(length: number): Buffer {
    const covered = this.#covered.subarray(0, length);
    const parts: Buffer[] = [];
    for (let at = 0; at < length;) {
      const isSecret = covered[at] === 1;
      const change = covered.indexOf(isSecret ? 0 : 1, at);
      const end = change === -1 ? length : change;
      if (!isSecret) parts.push(this.#held.subarray(at, end));
      else if (!this.#inMask) parts.push(MASK);
      this.#inMask = isSecret;
      this.#hasMasked ||= isSecret;
      at = end;
    }
    this.#held = this.#held.subarray(length);
    this.#covered = this.#covered.subarray(length);
    return Buffer.concat(parts);
  }
}

/** Masks a complete buffer in one call. */
export function masked(bytes: Buffer, values: readonly Buffer[]): Buffer {
  const masker = new Masker(values);
  return Buffer.concat([masker.push(bytes), masker.end()]);
}
