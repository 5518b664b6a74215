import type { JobId, JobRecord } from '@synod/jobs';
import type { BlockKey } from '@synod/storage';

/** Encoded; decoded they take some times as much. One block stays, however large. */
const MAX_BYTES = 2 * 2 ** 20;

interface Decoded extends BlockKey {
  readonly records: ReadonlyMap<JobId, JobRecord>;
  readonly bytes: number;
}

/** The blocks that were asked for last, decoded: who asks for one job of a block often asks for its others. */
export class DecodedBlocks {
  /** The one that was asked for last comes last. */
  private readonly blocks = new Map<string, Decoded>();
  private bytes = 0;
  private last: Decoded | undefined;

  constructor(private readonly decode: (bytes: Uint8Array) => readonly JobRecord[]) {}

  /** The records of a block by job; none when it is gone. */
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
