import type { JobId, JobRecord } from '@synod/jobs';
import type { BlockKey } from '@synod/storage';

/**
 * The size limit of the cache, measured by the blocks' size on disk. Decoded blocks use several times as much memory.
 * The most recently added block is kept even if it alone exceeds the limit.
 */
const MAX_BYTES = 2 * 2 ** 20;

interface Decoded extends BlockKey {
  readonly records: ReadonlyMap<JobId, JobRecord>;
  readonly bytes: number;
}

/** An LRU cache of decoded history blocks. A caller that reads one job of a block often reads its other jobs next. */
export class DecodedBlocks {
  /** The cached blocks, from least to most recently used. */
  private readonly blocks = new Map<string, Decoded>();
  private bytes = 0;
  private last: Decoded | undefined;

  constructor(private readonly decode: (bytes: Uint8Array) => readonly JobRecord[]) {}

  /**
   * Returns a block's records by job id, calling `read` on a cache miss. The map is empty if the block no longer
   * exists.
   */
  get({ slot, part }: BlockKey, read: () => Uint8Array | undefined): ReadonlyMap<JobId, JobRecord> {
    if (this.last?.slot === slot && this.last.part === part) return this.last.records;
    const key = `${String(slot)}/${String(part)}`;
    const known = this.blocks.get(key) ?? this.add({ slot, part }, read() ?? new Uint8Array(0));
    this.last = known;
    this.blocks.delete(key);
    this.blocks.set(key, known);
    for (const [oldest, { bytes }] of this.blocks) {
      if (this.bytes <= MAX_BYTES || oldest === key) break;
      this.blocks.delete(oldest);
      this.bytes -= bytes;
    }
    return known.records;
  }

  private add(key: BlockKey, bytes: Uint8Array): Decoded {
    const records = bytes.length === 0 ? [] : this.decode(bytes);
    this.bytes += bytes.length;
    return { ...key, records: new Map(records.map((record) => [record.jobId, record])), bytes: bytes.length };
  }
}
