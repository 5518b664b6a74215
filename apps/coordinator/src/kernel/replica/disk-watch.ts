import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { DiskHealth, DiskLevel } from '@synod/storage';

export interface DiskWatchModules {
  readonly timers: Timers;
  readonly logger: Logger;
  readonly diskHealth: (directory: string) => Promise<DiskHealth>;
  /**
   * Creates a filler ("ballast") file that reserves disk space, unless it exists. Deleting that file lets a coordinator
   * start on a full disk.
   */
  readonly createBallast: (directory: string) => Promise<unknown>;
}

/**
 * How often the free disk space is checked. The interval is short enough that even a busy coordinator can't use up the
 * space between two warning levels unnoticed.
 */
const POLL_INTERVAL_MS = 250;

/** How often to recreate the filler file that reserves disk space, if it is missing and the disk has room. */
const BALLAST_INTERVAL_MS = 60_000;

/** What an operator should do at each level of free disk space. */
const ADVICE: Readonly<Record<DiskLevel, string>> = {
  ok: 'there is room on the disk again',
  low: 'little room on the disk: this coordinator leads only if no other can; free or add space on the file system of this directory',
  full: 'no room on the disk: this coordinator writes nothing more until there is; free or add space on the file system of this directory; it then resumes by itself',
};

/** Polls the free space of one volume, to detect a full disk before a write fails (pitfall P15). */
export class DiskWatch {
  private last: DiskHealth | undefined;
  private polling = false;
  private creatingBallast = false;
  private cancel: CancelTimer = () => undefined;
  private cancelBallast: CancelTimer = () => undefined;

  constructor(
    private readonly directory: string,
    private readonly modules: DiskWatchModules,
  ) {}

  get level(): DiskLevel {
    return this.last?.level ?? 'ok';
  }

  get freeBytes(): number {
    return this.last?.freeBytes ?? 0;
  }

  async start(): Promise<void> {
    await this.poll();
    const { timers } = this.modules;
    this.cancel = timers.every(POLL_INTERVAL_MS, () => void this.poll());
    this.cancelBallast = timers.every(BALLAST_INTERVAL_MS, () => void this.ensureBallast());
    void this.ensureBallast();
  }

  stop(): void {
    this.cancel();
    this.cancelBallast();
  }

  private async ensureBallast(): Promise<void> {
    if (this.creatingBallast || this.level !== 'ok') return;
    this.creatingBallast = true;
    try {
      await this.modules.createBallast(this.directory);
    } catch (error) {
      this.modules.logger.warn(
        { error },
        'the ballast file could not be created: a full disk may prevent the next start',
      );
    } finally {
      this.creatingBallast = false;
    }
  }

  /** Reads the free space. Checks never overlap, because on a hung disk each one would block another thread. */
  private async poll(): Promise<void> {
    if (this.polling) return;
    this.polling = true;
    try {
      const before = this.level;
      this.last = await this.modules.diskHealth(this.directory);
      const { level, freeBytes } = this.last;
      if (level !== before) this.logLevel(level, freeBytes);
    } catch (error) {
      this.modules.logger.warn({ error }, 'free disk space is unknown');
    } finally {
      this.polling = false;
    }
  }

  private logLevel(level: DiskLevel, freeBytes: number): void {
    const { logger } = this.modules;
    const fields = { disk: level, freeBytes, directory: this.directory };
    if (level === 'ok') logger.info(fields, ADVICE.ok);
    else logger[level === 'low' ? 'warn' : 'error'](fields, ADVICE[level]);
  }
}
