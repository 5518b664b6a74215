import type { Random } from '@synod/base';

/** How much memory a worker spends on values that it has downloaded. */
export const VALUE_CACHE_BYTES = 64 * 1024 * 1024;
/** A smaller value counts as this large, which bounds the number of entries. */
const MIN_ENTRY_BYTES = 1024;

interface Entry {
  readonly sha256: string;
  readonly bytes: Uint8Array;
  lastUse: number;
}

/**
 * Keeps values in memory by their hash. To make room, it draws two values and evicts the less recently used one.
 * A replay reads its values in the same order each time, so with strict LRU, a replay that is slightly larger than the
 * cache would lose each value just before it needs that value.
 */
export class ValueCache {
  readonly #byHash = new Map<string, Entry>();
  readonly #entries: Entry[] = [];
  #keptBytes = 0;
  #reservedBytes = 0;
  #uses = 0;

  constructor(
    private readonly random: Random,
    private readonly maxBytes = VALUE_CACHE_BYTES,
  ) {}

  /** The caller must not change the bytes. */
  get(sha256: string): Uint8Array | undefined {
    const entry = this.#byHash.get(sha256);
    if (entry !== undefined) entry.lastUse = ++this.#uses;
    return entry?.bytes;
  }

  /** Whether a value fits beside those that are still being loaded. */
  canLoad(sizeBytes: number): boolean {
    return this.#reservedBytes + roomFor(sizeBytes) <= this.maxBytes;
  }

  /** Makes room for a new value that {@link canLoad} allows, and keeps the value if `fill` succeeds. */
  async load(sha256: string, sizeBytes: number, fill: (bytes: Uint8Array) => Promise<void>): Promise<Uint8Array> {
    const roomBytes = roomFor(sizeBytes);
    this.#reservedBytes += roomBytes;
    try {
      while (this.#keptBytes + this.#reservedBytes > this.maxBytes) this.#evictOne();
      const bytes = new Uint8Array(sizeBytes);
      await fill(bytes);
      const entry = { sha256, bytes, lastUse: ++this.#uses };
      this.#byHash.set(sha256, entry);
      this.#entries.push(entry);
      this.#keptBytes += roomBytes;
      return bytes;
    } finally {
      this.#reservedBytes -= roomBytes;
    }
  }

  #evictOne(): void {
    const first = this.#draw();
    const second = this.#draw();
    const { index, entry } = first.entry.lastUse < second.entry.lastUse ? first : second;
    this.#entries[index] = this.#entries.at(-1) as Entry;
    this.#entries.pop();
    this.#byHash.delete(entry.sha256);
    this.#keptBytes -= roomFor(entry.bytes.length);
  }

  #draw(): { readonly index: number; readonly entry: Entry } {
    const index = this.random.nextUint32() % this.#entries.length;
    return { index, entry: this.#entries[index] as Entry };
  }
}

function roomFor(sizeBytes: number): number {
  return Math.max(sizeBytes, MIN_ENTRY_BYTES);
}
