import { TypedError } from '@synod/base';
import type { CancelTimer, Clock, Logger, NominalTimes, Timers } from '@synod/base';
import { formatDuration } from '@synod/config';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { backupName } from './backup-store.js';
import type { BackupStore, StoredBackup } from './backup-store.js';

/** What another member says of backups. */
export interface PeerBackups {
  readonly id: string;
  readonly last: StoredBackup | undefined;
  /** Empty when all is well there. */
  readonly problem: string;
}

export interface BackupManagerModules {
  readonly clusterId: string;
  readonly store: BackupStore;
  readonly times: NominalTimes;
  readonly timeoutMs: number;
  /** The bytes of a backup as of now. */
  readonly create: () => AsyncIterable<Uint8Array>;
  /** What those say that answer. */
  readonly queryPeers: () => Promise<readonly PeerBackups[]>;
  /** The bytes of a backup that another member has, until an abort. */
  readonly fetch: (from: string, name: string, signal: AbortSignal) => AsyncIterable<Uint8Array>;
  /** The cluster was restored, and starts nothing before it is released. */
  readonly isHeld: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** What this member knows of backups. */
export interface LocalBackupStatus {
  readonly last: StoredBackup | undefined;
  readonly nextAtMs: number | undefined;
  readonly problem: string;
}

/** One that has just begun to lead waits so long, too: the leader before it has noticed by then, and broken off. */
export const CHECK_INTERVAL_MS = 5_000;
export const RETRY_MS = 5 * 60_000;
/** A backup from further ahead was made by a wrong clock, and says nothing of when the next one is due. */
const MAX_AHEAD_MS = 60_000;
/** A stop waits so long for what breaks off. */
const STOP_TIMEOUT_MS = 3_000;

type Code = 'leadChanged' | 'backupTimedOut' | 'backupOverdue' | 'copyIncomplete';

export class BackupManagerError extends TypedError<{ readonly code: Code }> {}

/**
 * Makes backups when they are due, one at a time. The leader makes them; when it loses the lead it breaks off, and the next leader begins anew.
 * Every other member gets itself a copy, unless it finds the file in its directory, because they share that.
 *
 * Whether one is due follows from the newest one that any member knows of: nothing has to be agreed on, or kept. The first is made at once.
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

  /** Resolves when nothing is under way any more, or hangs. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.cancelCheck();
    this.onLeadershipLost();
    const timeout = new Promise<void>((resolve) => void this.modules.timers.after(STOP_TIMEOUT_MS, resolve));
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
    if (isLeader && this.isLeader && this.dueAtMs(newest) <= nowMs) await this.attempt((signal) => this.create(signal));
    else if (newest !== undefined && newest.name !== this.last?.name) {
      const holders = others.filter(({ last }) => last?.name === newest.name).map(({ id }) => id);
      await this.attempt((signal) => this.copy(newest, holders, signal));
    } else if (others.every(({ problem }) => problem === '')) this.checkOverdue(newest, nowMs);
  }

  private dueAtMs(newest: StoredBackup | undefined): number {
    return newest === undefined ? this.startedAtMs : (this.modules.times.next(newest.madeAtMs) ?? Infinity);
  }

  /** The leader has failed, or succeeded, by then. */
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
      // What hangs keeps its place: there are never two at once.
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
    .filter((backup) => backup !== undefined && backup.madeAtMs <= nowMs + MAX_AHEAD_MS)
    .reduce((newest, backup) => ((backup?.madeAtMs ?? 0) > (newest?.madeAtMs ?? 0) ? backup : newest), undefined);
}

function rejectOnAbort(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
}

/** Throws at the end when these aren't all bytes. */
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
