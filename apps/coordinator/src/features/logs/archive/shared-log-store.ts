import type { TaskStore } from '@synod/task-store';
import type { LogStore } from './log-store.js';
import { bytesIn, decodeManifest, encodeManifest, keyOf } from './manifest.js';
import type { LogId, Manifest } from './manifest.js';

const PAGE = { limit: 2_000, maxBytes: 2 ** 20 };

/** Keeps logs in a task store that all coordinators share. A log's manifest is a record, and its pieces are its blobs. */
export class SharedLogStore implements LogStore {
  readonly isShared = true;

  constructor(private readonly store: TaskStore) {}

  /** Also removes the logs whose manifests the store has dropped. */
  async list(): Promise<Manifest[]> {
    const manifests: Manifest[] = [];
    let page = await this.store.listRecords(PAGE);
    for (let last = page.at(-1); last !== undefined; last = page.at(-1)) {
      const unreadable: string[] = [];
      for (const { jobId: key, bytes } of page) {
        const manifest = decodeManifest(bytes);
        if (manifest === undefined) unreadable.push(key);
        else manifests.push(manifest);
      }
      if (unreadable.length > 0) await this.store.deleteRecords(unreadable);
      page = await this.store.listRecords({ beforeJobId: last.jobId, ...PAGE });
    }
    return manifests;
  }

  async manifest(id: LogId): Promise<Manifest | undefined> {
    return decodeManifest(await this.store.getRecord(keyOf(id)));
  }

  async piece(manifest: Manifest, index: number): Promise<Buffer | undefined> {
    const blob = await this.store.getBlob(pieceName(manifest, index));
    return blob && Buffer.from(blob.subarray(0, manifest.pieces[index]?.bytes));
  }

  async append(manifest: Manifest, bytes: Buffer): Promise<void> {
    if (bytes.length > 0) {
      // A blob is found for removal only through its record, so a log has a record before it has a piece.
      if (bytesIn(manifest.pieces) === bytes.length)
        await this.putManifest({ ...manifest, complete: false, pieces: [] });
      const index = manifest.pieces.length - 1;
      const name = pieceName(manifest, index);
      const length = (manifest.pieces[index]?.bytes ?? 0) - bytes.length;
      const earlier = length > 0 ? await this.store.getBlob(name, { offset: 0, length }) : undefined;
      await this.store.putBlob(name, earlier === undefined ? bytes : [earlier, bytes]);
    }
    await this.putManifest(manifest);
  }

  async remove(ids: readonly LogId[]): Promise<void> {
    await this.store.deleteRecords(ids.map(keyOf));
  }

  spareBytes(): Promise<number> {
    return Promise.resolve(Infinity);
  }

  close(): Promise<void> {
    return this.store.close();
  }

  private putManifest(manifest: Manifest): Promise<void> {
    const record = { jobId: keyOf(manifest), finishedAtMs: manifest.writtenAtMs, bytes: encodeManifest(manifest) };
    return this.store.putRecords([record]);
  }
}

function pieceName(id: LogId, index: number): string {
  return `${keyOf(id)}/${index}`;
}
