import type { CancelTimer } from '@synod/base';
import type { DiskLevel } from '@synod/storage';
import { DiskWatch } from './disk-watch.js';
import type { DiskWatchModules } from './disk-watch.js';

/** Which of the writes that free the log's space are safe on a disk that counts as full. */
export interface RoomToTrim {
  readonly fitsTrimRecord: boolean;
  readonly fitsCheckpoint: boolean;
}

/** A trim record takes 4 KiB, usually of preallocated space. It needs a margin because a failed write is fatal. */
const TRIM_RECORD_ROOM_BYTES = 64 * 1024;
/** How often the log is trimmed between checkpoints, which a member that is idle or has a full disk doesn't write. */
const TRIM_INTERVAL_MS = 2_000;
const SEVERITY: Readonly<Record<DiskLevel, number>> = { ok: 0, low: 1, full: 2 };

/** Watches the volume of the data directory, and that of the log if it has its own. The worse of them counts. */
export class DataVolumes implements RoomToTrim {
  private readonly data: DiskWatch;
  private readonly log: DiskWatch;
  private cancelTrimming: CancelTimer | undefined;

  constructor(
    directory: string,
    /** Undefined if the log shares the volume of the data directory. */
    logVolume: string | undefined,
    private readonly modules: DiskWatchModules,
  ) {
    this.data = new DiskWatch(directory, modules);
    this.log = logVolume === undefined ? this.data : new DiskWatch(logVolume, modules);
  }

  get level(): DiskLevel {
    return this.worse.level;
  }

  get freeBytes(): number {
    return this.worse.freeBytes;
  }

  get fitsTrimRecord(): boolean {
    return this.log.freeBytes >= TRIM_RECORD_ROOM_BYTES;
  }

  /** A checkpoint also writes a small record to the log. */
  get fitsCheckpoint(): boolean {
    return this.data.level !== 'full' && this.fitsTrimRecord;
  }

  async start(trimLog: () => void): Promise<void> {
    await this.data.start();
    if (this.log !== this.data) await this.log.start();
    this.cancelTrimming = this.modules.timers.every(TRIM_INTERVAL_MS, trimLog);
  }

  stop(): void {
    this.cancelTrimming?.();
    this.data.stop();
    this.log.stop();
  }

  private get worse(): DiskWatch {
    const { data, log } = this;
    if (log === data) return data;
    if (log.level === data.level) return log.freeBytes < data.freeBytes ? log : data;
    return SEVERITY[log.level] > SEVERITY[data.level] ? log : data;
  }
}
