import type { CheckpointRecord, CheckpointStore, SnapshotOffer } from '@synod/storage';
import { StorageError } from '@synod/storage';
import type {
  CompleteSnapshot,
  IncomingSnapshot,
  OutgoingSnapshot,
  SnapshotInbox,
  SnapshotSource,
} from '../kernel/snapshots/snapshot-source.js';

const RECORDS_PER_CHUNK = 1;

interface StoredSnapshot {
  readonly offer: SnapshotOffer;
  readonly chunks: Uint8Array[];
}

/** The snapshot data that survives a crash. */
export interface MemorySnapshotDisk {
  outgoing: StoredSnapshot | undefined;
  incoming: StoredSnapshot | undefined;
}

const pack = (records: readonly CheckpointRecord[]): Uint8Array =>
  Buffer.from(JSON.stringify(records.map(({ key, bytes }) => [key, Buffer.from(bytes).toString('base64')])));

const unpack = (chunk: Uint8Array): CheckpointRecord[] =>
  (JSON.parse(Buffer.from(chunk).toString()) as [string, string][]).map(([key, text]) => ({
    key,
    bytes: Buffer.from(text, 'base64'),
  }));

const sumOf = (data: Uint8Array): number => data.reduce((sum, byte) => (sum * 31 + byte) >>> 0, 7);

/** Stores outgoing and incoming snapshots in memory. */
export class MemorySnapshots implements SnapshotSource, SnapshotInbox {
  /** The number of snapshots created so far. */
  made = 0;

  constructor(
    private readonly disk: MemorySnapshotDisk,
    private readonly checkpoint: CheckpointStore,
    private readonly clusterId: string,
  ) {}

  async latest(wanted: { aboveSlot: number; resumeId?: string | undefined }): Promise<OutgoingSnapshot | undefined> {
    const kept = this.disk.outgoing;
    if (kept === undefined || kept.offer.slot <= wanted.aboveSlot || kept.offer.snapshotId !== wanted.resumeId) {
      const reading = this.checkpoint.openReading();
      if (reading === undefined || reading.state.slot <= wanted.aboveSlot) return undefined;
      const records: CheckpointRecord[] = [];
      for await (const chunk of reading.records()) records.push(...chunk);
      reading.close();
      const chunks: Uint8Array[] = [];
      for (let from = 0; from < records.length; from += RECORDS_PER_CHUNK) {
        chunks.push(pack(records.slice(from, from + RECORDS_PER_CHUNK)));
      }
      this.made += 1;
      const snapshotId = `${String(reading.state.slot)}-${reading.state.stateHash}`;
      const offer = { ...reading.state, snapshotId, chunks: chunks.length, clusterId: this.clusterId, groupId: 0 };
      this.disk.outgoing = { offer, chunks };
    }
    const stored = this.disk.outgoing;
    if (stored === undefined) return undefined;
    return {
      info: stored.offer,
      chunk: (index) => {
        const data = stored.chunks[index] ?? new Uint8Array(0);
        return Promise.resolve({ index, data, checksum: sumOf(data) });
      },
      close: () => Promise.resolve(),
    };
  }

  forgetOutgoing(): Promise<void> {
    this.disk.outgoing = undefined;
    return Promise.resolve();
  }

  receive(offer: SnapshotOffer): Promise<IncomingSnapshot> {
    if (this.disk.incoming?.offer.snapshotId !== offer.snapshotId) this.disk.incoming = { offer, chunks: [] };
    const stored = this.disk.incoming;
    const complete: CompleteSnapshot = {
      records: async function* () {
        await Promise.resolve();
        for (const chunk of stored.chunks) yield unpack(chunk);
      },
      close: () => Promise.resolve(),
    };
    return Promise.resolve({
      get nextChunk() {
        return stored.chunks.length;
      },
      get hasAll() {
        return stored.chunks.length === offer.chunks;
      },
      add: (index, data, checksum) => {
        if (index < stored.chunks.length) return Promise.resolve(false);
        if (index > stored.chunks.length || sumOf(data) !== checksum) return Promise.reject(new Error('chunk refused'));
        stored.chunks.push(Uint8Array.from(data));
        return Promise.resolve(true);
      },
      complete: () => {
        const records = stored.chunks.reduce((sum, chunk) => sum + unpack(chunk).length, 0);
        if (records === offer.records) return Promise.resolve(complete);
        const facts = { code: 'imageDamaged', directory: 'memory', detail: 'records are missing' } as const;
        return Promise.reject(new StorageError(facts, 'damaged'));
      },
    });
  }

  discardIncoming(): Promise<void> {
    this.disk.incoming = undefined;
    return Promise.resolve();
  }
}
