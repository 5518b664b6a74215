/** A backup that has been stored completely. */
export interface StoredBackup {
  /**
   * The backup's file name, made of its time and the cluster id: `20261222T023000Z-synod-0123456789ab.backup`. Sorting
   * by name sorts by time.
   */
  readonly name: string;
  /**
   * The time of the cluster state that the backup holds, in Unix milliseconds. It is rounded down to whole seconds to
   * match the time in the backup's file name.
   */
  readonly madeAtMs: number;
  readonly sizeBytes: number;
  /** How long the backup took, or 0 if that is unknown, as after a restart. */
  readonly durationMs: number;
}

/** The destination for one cluster's backups. */
export interface BackupStore {
  /** Returns the newest stored backup, or undefined if there is none or the store can't list its backups. */
  newest(): Promise<StoredBackup | undefined>;
  /**
   * Stores a backup under `name` and returns its size in bytes. The backup is stored completely or, if this rejects,
   * not at all. An abort makes this reject promptly with the signal's reason.
   */
  store(name: string, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number>;
  /** Whether this store should fetch a copy of a backup that another member has. */
  needsCopy(backup: StoredBackup): Promise<boolean>;
  /** Streams a stored backup. Returns undefined if the store doesn't have it. */
  read(name: string): Promise<AsyncIterable<Uint8Array> | undefined>;
}

export function backupName(clusterId: string, madeAtMs: number): string {
  const time = new Date(madeAtMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  return `${time}-${clusterId}.backup`;
}

/** Parses the time from a backup's name. Returns undefined if the name is not that of a backup of this cluster. */
export function timeInName(clusterId: string, name: string): number | undefined {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-/.exec(name)?.map(Number) ?? [];
  if (year === undefined || month === undefined) return undefined;
  const timeMs = Date.UTC(year, month - 1, day, hour, minute, second);
  return backupName(clusterId, timeMs) === name ? timeMs : undefined;
}

/** The furthest that a backup's date may lie in the future. */
const MAX_AHEAD_MS = 60_000;

/** Whether a wrong clock has dated the backup. Such a backup must not pass for the newest one. */
export function isFromFuture({ madeAtMs }: StoredBackup, nowMs: number): boolean {
  return madeAtMs > nowMs + MAX_AHEAD_MS;
}
