import { sleep, TypedError } from '@synod/base';
import type { CancelTimer, Clock, Logger, NominalTimes, Timers } from '@synod/base';
import { formatDuration } from '@synod/config';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { backupName } from './backup-store.js';
import { isFromFuture } from './backup-store.js';
import type { BackupStore, StoredBackup } from './backup-store.js';

/** The backup status that another member reports. */
export interface PeerBackups {
  readonly id: string;
  readonly last: StoredBackup | undefined;
  /** The member's current backup error, or empty if there is none. */
  readonly problem: string;
}

export interface BackupManagerModules {
  readonly clusterId: string;
  readonly store: BackupStore;
  readonly times: NominalTimes;
  readonly timeoutMs: number;
  /** Streams a new backup of the current state. */
  readonly create: () => AsyncIterable<Uint8Array>;
  /** Returns the backup status of every other member that responds. */
  readonly queryPeers: () => Promise<readonly PeerBackups[]>;
  /** Streams an existing backup from another member until `signal` aborts. */
  readonly fetch: (from: string, name: string, signal: AbortSignal) => AsyncIterable<Uint8Array>;
  /**
   * Returns true while the cluster is paused after a restore, which lasts until `synod cluster release`. No backups are
   * created or copied during the pause.
   */
  readonly isHeld: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** This member's view of the scheduled backups. */
export interface LocalBackupStatus {
  readonly last: StoredBackup | undefined;
  readonly nextAtMs: number | undefined;
  readonly problem: string;
}

/**
 * How often to check whether a backup is due. A new leader also waits this long before its first backup. That gives the
 * previous leader time to abort any backup that it was making.
 */
export const CHECK_INTERVAL_MS = 5_000;
export const RETRY_MS = 5 * 60_000;
/** How long shutdown waits for a running backup to abort. */
const STOP_TIMEOUT_MS = 3_000;

type Code = 'leadChanged' | 'backupTimedOut' | 'backupOverdue' | 'copyIncomplete';

export class BackupManagerError extends TypedError<{ readonly code: Code }> {}

/**
 * Makes scheduled backups, one at a time. Only the leader creates a backup. A leader that loses leadership aborts its
 * backup, and the next leader starts over. Every other member then copies the finished backup, except a member that
 * shares its backup directory with the leader.
 *
 * The next due time is computed from the newest backup that any member has, so no extra state needs to be replicated or
 * stored. If there is no backup yet, one is due at once.
 */
export class BackupManager implements LeaderTask {
  readonly runsWhileHeld = true;
  private last: StoredBackup | undefined;
  private problem = '';
  private failedAtMs = -Infinity;
  private isLeader = false;
  private stopped = false;
  private readonly startedAtMs: number;
  private cancelCheck: CancelTimer = () => undefined;
  private runningCheck: Promise<void> | undefined;
  private abortController = new AbortController();

  constructor(private readonly modules: BackupManagerModules) {
    this.startedAtMs = modules.clock.wallMs();
  }

  get status(): LocalBackupStatus {
    const nextAtMs = this.last === undefined ? undefined : this.modules.times.next(this.last.madeAtMs);
    return { last: this.last, nextAtMs, problem: this.problem };
  }

  start(): void {
    this.scheduleCheck();
  }

  onLeadershipGained(): void {
    this.isLeader = true;
    if (this.runningCheck === undefined) this.scheduleCheck();
  }

  onLeadershipLost(): void {
    this.isLeader = false;
    const message = 'another coordinator is now the leader and takes over the backup';
    this.abortController.abort(new BackupManagerError({ code: 'leadChanged' }, message));
  }

  /** Resolves when the running backup has aborted, or after {@link STOP_TIMEOUT_MS} if it hangs. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.cancelCheck();
    this.onLeadershipLost();
    const timeout = sleep(this.modules.timers, STOP_TIMEOUT_MS);
    await Promise.race([this.runningCheck, timeout]);
  }

  private scheduleCheck(): void {
    this.cancelCheck();
    if (this.stopped) return;
    this.cancelCheck = this.modules.timers.after(CHECK_INTERVAL_MS, () => {
      this.runningCheck = this.check()
        .catch((error: unknown) => this.recordFailure(error))
        .then(() => {
          this.runningCheck = undefined;
          this.scheduleCheck();
        });
    });
  }

  private async check(): Promise<void> {
    const { queryPeers, isHeld, clock, store } = this.modules;
    const { isLeader } = this;
    const others = await queryPeers();
    if (isHeld() || this.stopped) return;
    const nowMs = clock.wallMs();
    this.last ??= newestOf([await store.newest()], nowMs);
    const newest = newestOf([this.last, ...others.map(({ last }) => last)], nowMs);
    const hasFailedSince = (newest?.madeAtMs ?? -Infinity) <= this.failedAtMs;
    if (hasFailedSince && Math.abs(nowMs - this.failedAtMs) < RETRY_MS) return;
    if (isLeader && this.isLeader && this.dueAtMs(newest) <= clock.wallMs())
      await this.attempt((signal) => this.create(signal));
    else if (newest !== undefined && newest.name !== this.last?.name) {
      const holders = others.filter(({ last }) => last?.name === newest.name).map(({ id }) => id);
      await this.attempt((signal) => this.copy(newest, holders, signal));
    } else if (others.every(({ problem }) => problem === '')) this.checkOverdue(newest, nowMs);
  }

  private dueAtMs(newest: StoredBackup | undefined): number {
    const { clock, times } = this.modules;
    // The clock may have been ahead at the start.
    return newest === undefined
      ? Math.min(this.startedAtMs, clock.wallMs())
      : (times.next(newest.madeAtMs) ?? Infinity);
  }

  /**
   * Records a failure if a scheduled backup is overdue. A backup is overdue once its due time, the backup timeout and
   * two check intervals have passed. The two intervals give the leader time to report the backup.
   */
  private checkOverdue(newest: StoredBackup | undefined, nowMs: number): void {
    const dueAtMs = this.dueAtMs(newest);
    if (nowMs < dueAtMs + this.modules.timeoutMs + 2 * CHECK_INTERVAL_MS) return;
    const message = `no coordinator has made the backup of ${new Date(dueAtMs).toISOString()}: set the backup options on every coordinator, and check that there is a leader`;
    this.recordFailure(new BackupManagerError({ code: 'backupOverdue' }, message));
  }

  private async create(signal: AbortSignal): Promise<StoredBackup> {
    const { clock, clusterId, store, create, logger } = this.modules;
    const madeAtMs = Math.floor(clock.wallMs() / 1_000) * 1_000;
    const startedMs = clock.monotonicMs();
    const name = backupName(clusterId, madeAtMs);
    const sizeBytes = await store.store(name, create(), signal);
    const backup = { name, madeAtMs, sizeBytes, durationMs: Math.round(clock.monotonicMs() - startedMs) };
    logger.info({ ...backup }, 'a backup was made');
    return backup;
  }

  private async copy(backup: StoredBackup, holders: readonly string[], signal: AbortSignal): Promise<StoredBackup> {
    const { store, fetch, logger } = this.modules;
    if (!(await store.needsCopy(backup))) return backup;
    let failure: unknown;
    for (const from of holders) {
      try {
        await store.store(backup.name, checkSize(fetch(from, backup.name, signal), backup.sizeBytes), signal);
        logger.info({ name: backup.name, from }, 'a backup was copied');
        return backup;
      } catch (error) {
        signal.throwIfAborted();
        failure = error;
      }
    }
    throw failure;
  }

  private async attempt(work: (signal: AbortSignal) => Promise<StoredBackup>): Promise<void> {
    const { timers, timeoutMs } = this.modules;
    const abortController = new AbortController();
    this.abortController = abortController;
    const cancel = timers.after(timeoutMs, () => {
      const message = `it took longer than ${formatDuration(timeoutMs)}: see what hangs, or raise --backup-timeout`;
      abortController.abort(new BackupManagerError({ code: 'backupTimedOut' }, message));
    });
    const working = work(abortController.signal);
    try {
      this.last = await Promise.race([working, rejectOnAbort(abortController.signal)]);
      this.problem = '';
    } catch (error) {
      this.recordFailure(error);
    } finally {
      cancel();
      // After an abort or a timeout, the backup may still be running. Wait for it, so that two backups never run at
      // once.
      await working.catch(() => undefined);
    }
  }

  private recordFailure(error: unknown): void {
    const { logger, clock } = this.modules;
    if (error instanceof BackupManagerError && error.facts.code === 'leadChanged') {
      logger.info({ error: error.message }, 'a backup was aborted');
      return;
    }
    this.failedAtMs = clock.wallMs();
    this.problem = error instanceof Error ? error.message : String(error);
    logger.error({ error }, `a backup failed, and is tried again in ${formatDuration(RETRY_MS)}`);
  }
}

function newestOf(backups: readonly (StoredBackup | undefined)[], nowMs: number): StoredBackup | undefined {
  return backups
    .filter((backup) => backup !== undefined && !isFromFuture(backup, nowMs))
    .reduce((newest, backup) => ((backup?.madeAtMs ?? 0) > (newest?.madeAtMs ?? 0) ? backup : newest), undefined);
}

function rejectOnAbort(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
}

/** Passes the chunks through, and throws at the end if they don't add up to `sizeBytes`. */
async function* checkSize(chunks: AsyncIterable<Uint8Array>, sizeBytes: number): AsyncGenerator<Uint8Array> {
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    yield chunk;
  }
  if (size === sizeBytes) return;
  const message = `the copy has ${size} bytes, but the backup has ${sizeBytes}: the copy will be retried`;
  throw new BackupManagerError({ code: 'copyIncomplete' }, message);
}
