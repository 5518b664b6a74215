import type { LogId, Manifest } from './manifest.js';

/** Where the archive keeps its logs. Only `manifest` and `piece` may be called while another call is running. */
export interface LogStore {
  /** True if all coordinators write to this store, so that they needn't copy logs from each other. */
  readonly isShared: boolean;
  /** Returns the manifests of all logs, in any order. */
  list(): Promise<Manifest[]>;
  manifest(id: LogId): Promise<Manifest | undefined>;
  /** Returns as many bytes as the manifest lists for the piece, or fewer if it is damaged. Undefined if it is gone. */
  piece(manifest: Manifest, index: number): Promise<Buffer | undefined>;
  /** Writes the last bytes of the manifest's last piece, and then the manifest. `bytes` may be empty. */
  append(manifest: Manifest, bytes: Buffer): Promise<void>;
  /** Durably removes logs, and frees their space. An unknown log is ignored. */
  remove(ids: readonly LogId[]): Promise<void>;
  /** How many more bytes may be written before the disk gets short. Negative if that many must be freed. */
  spareBytes(): Promise<number>;
  close(): Promise<void>;
}
