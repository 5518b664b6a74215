import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Slot } from '@synod/consensus';
import type { CheckpointStore } from './checkpoint-store.js';
import { IncomingSnapshot } from './incoming-snapshot.js';
import { isSoundOffer } from './snapshot-format.js';
import type { SnapshotInfo, SnapshotOffer } from './snapshot-format.js';
import { SnapshotReader } from './snapshot-reader.js';
import { writeSnapshot } from './snapshot-writer.js';
import { snapshotDamaged, snapshotFailed, StorageError, storeClosed } from './storage-error.js';

export interface SnapshotDirectoryOptions {
  /** The node's data directory. Snapshots are stored in its subdirectory `snapshots`. */
  readonly directory: string;
  readonly clusterId: string;
  readonly groupId: number;
  readonly image: CheckpointStore;
  /**
   * How long a snapshot file is reused for further peers before a new one is created. Default: 5 minutes. Reuse saves
   * work when several peers lag. But a peer that receives an old snapshot may find that the log entries after it are
   * already deleted, and must then download a second snapshot.
   */
  readonly reuseForMs?: number;
  /** The size of a snapshot's chunks, in bytes. See {@link writeSnapshot}. */
  readonly chunkBytes?: number;
  readonly maxDurationMs?: number;
  /** The clock for the age of snapshot files. Default `Date.now`. */
  readonly wallMs?: () => number;
}

export interface WantedSnapshot {
  /** Only a snapshot that was taken at a log slot higher than this one is acceptable. */
  readonly aboveSlot: Slot;
  /**
   * The id of a snapshot that the requesting peer has partly downloaded. If that snapshot still exists, it is served
   * however old it is, so that the download can resume.
   */
  readonly resumeId?: string | undefined;
}

const OUTGOING = 'outgoing.snapshot';
const RECEIVED = 'received.snapshot';

/**
 * Manages a node's snapshot files. It keeps at most one snapshot to send to peers, and at most one that is being or has
 * been downloaded from a peer. Only one snapshot is created at a time. Replacing a file doesn't disturb a reader that
 * already has it open.
 */
export class SnapshotDirectory {
  #outgoing: { readonly info: SnapshotInfo; readonly createdMs: number } | undefined;
  #creating: Promise<void> | undefined;
  #incoming: IncomingSnapshot | undefined;
  #isClosed = false;

  private constructor(
    private readonly path: string,
    private readonly options: SnapshotDirectoryOptions,
  ) {}

  /**
   * Opens the snapshot directory and cleans it up. It deletes files left by a crash, damaged files, and a downloaded
   * snapshot that is no newer than this node's checkpoint.
   */
  static async open(options: SnapshotDirectoryOptions): Promise<SnapshotDirectory> {
    const path = join(options.directory, 'snapshots');
    const directory = new SnapshotDirectory(path, options);
    try {
      await mkdir(path, { recursive: true });
      for (const name of await readdir(path)) {
        if (name !== OUTGOING && name !== RECEIVED && !isPartialDownload(name)) await directory.#remove(name);
      }
      await directory.#adoptOutgoing();
      const received = await directory.#tryOpen(RECEIVED);
      await received?.close();
      if (received !== undefined && received.info.slot <= (options.image.state?.slot ?? 0)) {
        await directory.#remove(RECEIVED);
      }
      return directory;
    } catch (error) {
      throw snapshotFailed(path, error);
    }
  }

  /**
   * Returns a snapshot to send to a peer, and creates one if no existing snapshot is suitable. The caller must close
   * the returned reader. Returns undefined if this node's checkpoint is at or below `aboveSlot`, and so is too old for
   * the peer. Rejects with the same errors as {@link writeSnapshot}.
   */
  async latest({ aboveSlot, resumeId }: WantedSnapshot): Promise<SnapshotReader | undefined> {
    // Try twice. The first try may join a snapshot creation that another caller started earlier, and that snapshot may
    // be too old for this request. The second try creates a snapshot from the latest checkpoint.
    for (let attempt = 0; attempt < 2; attempt++) {
      if (this.#isClosed) throw storeClosed();
      const found = this.#isReusable(aboveSlot, resumeId) ? await this.#openOutgoing() : undefined;
      if (found !== undefined) return found;
      if ((this.options.image.state?.slot ?? 0) <= aboveSlot) return undefined;
      await (this.#creating ??= this.#create().finally(() => (this.#creating = undefined)));
    }
    return (this.#outgoing?.info.slot ?? 0) > aboveSlot ? this.#openOutgoing() : undefined;
  }

  /** Deletes the snapshot that is being served to peers. Called when one of its chunks turns out to be damaged. */
  async forgetOutgoing(snapshotId: string): Promise<void> {
    if (this.#outgoing?.info.snapshotId !== snapshotId) return;
    this.#outgoing = undefined;
    await this.#remove(OUTGOING);
  }

  /**
   * Starts downloading the snapshot that a peer has offered. An earlier download of the same snapshot is resumed, even
   * after a restart, and even if it was already complete. Any other downloaded or partly downloaded snapshot is
   * deleted. Rejects with `snapshotDamaged` if the offer is invalid or comes from another cluster or group.
   */
  async receive(offer: SnapshotOffer): Promise<IncomingSnapshot> {
    if (this.#isClosed) throw storeClosed();
    const { clusterId, groupId } = this.options;
    if (!isSoundOffer(offer) || offer.clusterId !== clusterId || offer.groupId !== groupId) {
      throw snapshotDamaged(this.path, 'the offer is invalid or from another cluster or group');
    }
    await this.#incoming?.close();
    await this.#ensureFolder();
    const part = `${offer.snapshotId}.part`;
    for (const name of await readdir(this.path)) if (isPartialDownload(name) && name !== part) await this.#remove(name);
    await this.#reuseReceived(offer.snapshotId, part);
    this.#incoming = await IncomingSnapshot.open(join(this.path, part), join(this.path, RECEIVED), offer);
    return this.#incoming;
  }

  /** Opens the fully received snapshot, if there is one. The caller must close it. */
  async received(): Promise<SnapshotReader | undefined> {
    return this.#tryOpen(RECEIVED);
  }

  /**
   * Deletes the snapshot that was fully or partly downloaded from a peer. Call this once the snapshot is installed or
   * no longer needed.
   */
  async discardIncoming(): Promise<void> {
    await this.#incoming?.close();
    this.#incoming = undefined;
    await this.#ensureFolder();
    for (const name of await readdir(this.path)) {
      if (isPartialDownload(name) || name === RECEIVED) await this.#remove(name);
    }
  }

  /** Closes the directory, after any snapshot creation has ended. A partial download stays on disk, to be resumed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#creating?.catch(() => undefined);
    await this.#incoming?.close();
  }

  #isReusable(aboveSlot: Slot, resumeId: string | undefined): boolean {
    if (this.#outgoing === undefined || this.#outgoing.info.slot <= aboveSlot) return false;
    const { info, createdMs } = this.#outgoing;
    // Use the absolute age: a file dated in the future means that the clock was changed, not that the file is new.
    const ageMs = Math.abs(this.#wallMs() - createdMs);
    const isYoung = ageMs <= (this.options.reuseForMs ?? 300_000);
    return isYoung || info.snapshotId === resumeId || info.slot >= (this.options.image.state?.slot ?? 0);
  }

  /** Creates the folder again if somebody has removed it. Any other problem shows when the folder is used. */
  async #ensureFolder(): Promise<void> {
    await mkdir(this.path).catch(() => undefined);
  }

  async #create(): Promise<void> {
    await this.#ensureFolder();
    const write = () => writeSnapshot(this.options.image, join(this.path, OUTGOING), this.options);
    const info = await write().catch(async (error: unknown) => {
      if (this.#outgoing === undefined || !lacksRoom(error)) throw error;
      // The outdated snapshot makes room for the new one.
      await this.forgetOutgoing(this.#outgoing.info.snapshotId);
      return write();
    });
    if (info !== undefined) this.#outgoing = { info, createdMs: this.#wallMs() };
  }

  async #adoptOutgoing(): Promise<void> {
    const reader = await this.#tryOpen(OUTGOING);
    if (reader === undefined) return;
    await reader.close();
    const { clusterId, groupId } = this.options;
    if (reader.info.clusterId !== clusterId || reader.info.groupId !== groupId) return this.#remove(OUTGOING);
    this.#outgoing = { info: reader.info, createdMs: (await stat(reader.path)).mtimeMs };
  }

  async #openOutgoing(): Promise<SnapshotReader | undefined> {
    const reader = await this.#tryOpen(OUTGOING);
    if (reader === undefined) this.#outgoing = undefined;
    return reader;
  }

  /**
   * Prepares for downloading `snapshotId` when a completely downloaded snapshot may already exist. If that file is the
   * same snapshot, it is renamed to the partial download `part`, so its chunks are reused and verified again. If it is
   * a different snapshot, it is deleted.
   */
  async #reuseReceived(snapshotId: string, part: string): Promise<void> {
    const received = await this.#tryOpen(RECEIVED);
    if (received === undefined) return;
    await received.close();
    if (received.info.snapshotId !== snapshotId) return this.#remove(RECEIVED);
    await rename(join(this.path, RECEIVED), join(this.path, part));
  }

  /** Opens a snapshot file. Returns undefined if it is missing or unusable, and deletes it in the latter case. */
  async #tryOpen(name: string): Promise<SnapshotReader | undefined> {
    try {
      return await SnapshotReader.open(join(this.path, name));
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      if (error.facts.code === 'snapshotFailed' && error.facts.reason === 'ENOENT') return undefined;
      if (error.facts.code === 'snapshotFailed') throw error;
      await this.#remove(name);
      return undefined;
    }
  }

  #remove(name: string): Promise<void> {
    return rm(join(this.path, name), { force: true, recursive: true });
  }

  #wallMs(): number {
    return (this.options.wallMs ?? Date.now)();
  }
}

function lacksRoom(error: unknown): boolean {
  return error instanceof StorageError && error.facts.code === 'snapshotFailed' && error.facts.reason === 'ENOSPC';
}

/** True for the file name of a partial download: the snapshot id plus `.part`. */
function isPartialDownload(name: string): boolean {
  return /^[0-9]+-[0-9a-f]{64}\.part$/.test(name);
}
