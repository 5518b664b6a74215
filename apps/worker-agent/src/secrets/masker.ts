import { SECRET_MASK } from '@synod/jobs';

const MASK = Buffer.from(SECRET_MASK);
const NOTHING: Buffer = Buffer.alloc(0);
/**
 * The length below which a secret is not masked. A shorter text occurs in ordinary output by chance, and readers could
 * guess the secret from where the masks appear.
 */
const MIN_BYTES = 4;

/**
 * Replaces secret values in a byte stream with a placeholder, even if a secret is split across chunks. Bytes at the end
 * of a chunk are delayed only if they could be the start of a secret. Overlapping secrets become one placeholder. The
 * search (Knuth-Morris-Pratt) takes linear time, so a job can't slow it down with crafted output.
 */
export class Masker {
  readonly #searches: readonly Search[];
  #held = NOTHING;
  /** One flag for each byte of `#held`, the bytes not yet passed on: 1 if the byte is part of a secret. */
  #covered = NOTHING;
  #inMask = false;

  /** `values` are the secrets to mask. Leading and trailing whitespace is not treated as part of a secret. */
  constructor(values: readonly Buffer[]) {
    this.#searches = values
      .map(trimmed)
      .filter(({ length }) => length >= MIN_BYTES)
      .map((value) => new Search(value));
  }

  /** Adds a chunk and returns the masked bytes that are safe to pass on. */
  push(chunk: Buffer): Buffer {
    if (this.#searches.length === 0) return chunk;
    const from = this.#held.length;
    this.#held = Buffer.concat([this.#held, chunk]);
    this.#covered = Buffer.concat([this.#covered, Buffer.alloc(chunk.length)]);
    for (const search of this.#searches) search.cover(this.#held, from, this.#covered);
    return this.#release(this.#held.length - Math.max(...this.#searches.map(({ matched }) => matched)));
  }

  /** Returns the bytes still held back. Call it at the end of the stream. */
  end(): Buffer {
    return this.#release(this.#held.length);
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

function trimmed(value: Buffer): Buffer {
  const isVisible = (byte: number) => byte > 0x20;
  return value.subarray(Math.max(0, value.findIndex(isVisible)), value.findLastIndex(isVisible) + 1);
}

class Search {
  /** How many leading bytes of the secret match the end of the output seen so far. */
  matched = 0;
  /** The KMP failure table: for each match length, the length to fall back to after a mismatch. */
  readonly #fallback: Uint32Array;

  constructor(readonly value: Buffer) {
    this.#fallback = new Uint32Array(value.length + 1);
    for (let at = 1; at < value.length; at += 1)
      this.#fallback[at + 1] = this.#step(this.#fallback[at] ?? 0, value[at]);
  }

  /**
   * Searches `bytes` for the secret, starting at offset `from`. For each byte of an occurrence, sets the flag at the
   * same offset in `covered`.
   */
  cover(bytes: Buffer, from: number, covered: Buffer): void {
    const { length } = this.value;
    let coveredUntil = 0;
    for (let at = from; at < bytes.length; at += 1) {
      this.matched = this.#step(this.matched, bytes[at]);
      if (this.matched < length) continue;
      covered.fill(1, Math.max(coveredUntil, at + 1 - length), at + 1);
      coveredUntil = at + 1;
      this.matched = this.#fallback[length] ?? 0;
    }
  }

  #step(matched: number, byte: number | undefined): number {
    let kept = matched;
    while (kept > 0 && this.value[kept] !== byte) kept = this.#fallback[kept] ?? 0;
    return this.value[kept] === byte ? kept + 1 : 0;
  }
}
