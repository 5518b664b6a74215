/** A backup that is whole, where it belongs. */
export interface StoredBackup {
  /** Its time and the cluster, such as `20261222T023000Z-synod-0123456789ab.backup`: names sort by time. */
  readonly name: string;
  /** It holds what the cluster knew at this time; in whole seconds, as the name has it. */
  readonly madeAtMs: number;
  readonly sizeBytes: number;
  /** 0 when it isn't known any more. */
  readonly durationMs: number;
}

/** Where the backups of one cluster go. */
export interface BackupStore {
  /** The newest one that is here; undefined where that can't be known. */
  newest(): Promise<StoredBackup | undefined>;
  /**
   * Takes the parts of a backup, and gives its size. All of it is there afterwards under its name, or, when this rejects, nothing. An abort ends it
   * soon, with the signal's reason.
   */
  store(name: string, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number>;
  /** Another member has this one: whether a copy of it belongs here, and isn't here yet. */
  needsCopy(backup: StoredBackup): Promise<boolean>;
  /** The bytes of one that is here; undefined: it isn't. */
  read(name: string): Promise<AsyncIterable<Uint8Array> | undefined>;
}

export function backupName(clusterId: string, madeAtMs: number): string {
  const time = new Date(madeAtMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  return `${time}-${clusterId}.backup`;
}

/** When the backup of this name was made; undefined when it is none of this cluster. */
export function timeInName(clusterId: string, name: string): number | undefined {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-/.exec(name)?.map(Number) ?? [];
  if (year === undefined || month === undefined) return undefined;
  const timeMs = Date.UTC(year, month - 1, day, hour, minute, second);
  return backupName(clusterId, timeMs) === name ? timeMs : undefined;
}
