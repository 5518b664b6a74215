import { join } from 'node:path';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import { flushDirectory, lockDirectory } from '@synod/storage';
import type { FileLoss, LogStore } from '@synod/storage';
import { DATA_FILES } from './data-files.js';
import { HeldFile } from './held-file.js';
import { readIdentityCopy, writeIdentityCopy } from './identity-copy.js';

export interface DirectoryWatchModules {
  readonly log: Pick<LogStore, 'identity' | 'findLostSegment'>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Why the coordinator has to stop. After `fileLost`, it can simply be started again. */
export interface DirectoryLoss {
  readonly cause: 'logLost' | 'fileLost';
  readonly reason: string;
}

interface HeldFiles {
  readonly root: HeldFile;
  /** The files of `log/` that a start creates again. The log checks its own segments, because they come and go. */
  readonly besideLog: readonly HeldFile[];
  readonly history: HeldFile | undefined;
  checkpoint: HeldFile;
}

const CHECK_INTERVAL_MS = 1_000;

/**
 * Notices when files that a running coordinator writes to are removed, moved or replaced. The checks run on the thread
 * pool, one at a time, and no commit waits for them.
 */
export class DirectoryWatch {
  private cancelCheck: CancelTimer | undefined;
  private checking: Promise<void> | undefined;
  private isStopped = false;
  private isFailing = false;

  private constructor(
    private readonly files: HeldFiles,
    private readonly modules: DirectoryWatchModules,
  ) {}

  /** Call this when the stores of the data directory have been opened. */
  static async open(directory: string, modules: DirectoryWatchModules): Promise<DirectoryWatch> {
    const hold = (file: string): Promise<HeldFile> => HeldFile.open(join(directory, file));
    const { identity, logLock, placeholder, history, checkpoint } = DATA_FILES;
    const files = {
      root: await HeldFile.open(directory),
      besideLog: await Promise.all([identity, logLock, placeholder].map(hold)),
      // A coordinator runs without a history that it can't open, and reports that elsewhere.
      history: await hold(history).catch(() => undefined),
      checkpoint: await hold(checkpoint),
    };
    return new DirectoryWatch(files, modules);
  }

  /** Call this when the state has been loaded. `onLoss` is called at most once. */
  async start(onLoss: (loss: DirectoryLoss) => void): Promise<void> {
    // Loading sets a damaged checkpoint aside, and creates a new file in its place.
    const { checkpoint } = this.files;
    if ((await checkpoint.findLoss())?.how === 'replaced') {
      this.files.checkpoint = await HeldFile.open(checkpoint.path);
      await checkpoint.close();
    }
    this.checkLater(onLoss);
  }

  /** Ends the checks, and waits for one that is under way. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.cancelCheck?.();
    await this.checking;
  }

  /**
   * Writes a lost checkpoint or history back, because this process may have the only copy. Call it when the stores are
   * closed. Nothing is created where the data directory itself is gone, so that it can be moved back.
   */
  async saveLostFiles(): Promise<void> {
    const { root, checkpoint, history } = this.files;
    const { log, logger } = this.modules;
    try {
      const rootLoss = await root.findLoss();
      if (rootLoss?.how === 'removed or moved') return;
      // The copy keeps a restart from founding a cluster in an emptied directory, or in a bare mount point.
      if ((await readIdentityCopy(root.path)) === undefined) await writeIdentityCopy(root.path, log.identity, logger);
      if (rootLoss !== undefined) return;
      for (const file of [checkpoint, history]) {
        if (file !== undefined && (await file.findLoss()) !== undefined) await this.putBack(file);
      }
    } catch (error) {
      logger.error({ error }, 'a lost file of the data directory could not be written back');
    }
  }

  async close(): Promise<void> {
    const { root, besideLog, checkpoint, history } = this.files;
    for (const file of [root, ...besideLog, checkpoint, history]) await file?.close();
  }

  private async putBack(file: HeldFile): Promise<void> {
    const directory = this.files.root.path;
    // Every coordinator holds the checkpoint's lock, so this fails if another one has taken over the directory.
    const lock = lockDirectory(join(directory, 'image'));
    try {
      await file.putBack();
      await flushDirectory(directory);
      this.modules.logger.warn({ file: file.path }, 'a lost file of the data directory was written back');
    } finally {
      lock.release();
    }
  }

  private checkLater(onLoss: (loss: DirectoryLoss) => void): void {
    this.cancelCheck = this.modules.timers.after(CHECK_INTERVAL_MS, () => {
      this.checking = this.check().then((loss) => {
        if (this.isStopped) return;
        if (loss === undefined) this.checkLater(onLoss);
        else onLoss(loss);
      });
    });
  }

  /** A check that fails proves no loss, so the coordinator goes on. */
  private async check(): Promise<DirectoryLoss | undefined> {
    try {
      const loss = await this.findLoss();
      this.isFailing = false;
      return loss;
    } catch (error) {
      if (!this.isFailing) this.modules.logger.warn({ error }, "the files of the data directory can't be checked");
      this.isFailing = true;
      return undefined;
    }
  }

  private async findLoss(): Promise<DirectoryLoss | undefined> {
    const { root, besideLog, checkpoint, history } = this.files;
    // The log is checked last, so that a removal of everything during this check counts as the loss of the log.
    const fileLoss = await firstLoss([...besideLog, checkpoint, history]);
    const logLoss = (await root.findLoss()) ?? (await this.modules.log.findLostSegment?.());
    const loss = logLoss ?? fileLoss;
    if (loss === undefined) return undefined;
    return {
      cause: logLoss === undefined ? 'fileLost' : 'logLost',
      reason: `${loss.path} was ${loss.how} while this coordinator was running`,
    };
  }
}

async function firstLoss(files: readonly (HeldFile | undefined)[]): Promise<FileLoss | undefined> {
  for (const file of files) {
    const loss = await file?.findLoss();
    if (loss !== undefined) return loss;
  }
  return undefined;
}
