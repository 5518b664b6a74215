import { TypedError } from '@synod/base';
import type { CancelTimer, Clock, Logger, NominalTimes, Timers } from '@synod/base';
import { formatDuration } from '@synod/config';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { backupName } from './backup-store.js';
import type { BackupStore, MadeBackup } from './backup-store.js';

/** What another member says of backups. */
export interface PeerBackups {
  readonly id: string;
  readonly last: MadeBackup | undefined;
  /** Empty when all is well there. */
  readonly problem: string;
}

export interface BackupManagerModules {
  readonly clusterId: string;
  readonly store: BackupStore;
  readonly times: NominalTimes;
  readonly timeoutMs: number;
  /** The bytes of a backup as of now. */
  readonly make: () => AsyncIterable<Uint8Array>;
  /** What those say that answer. */
  readonly askOthers: () => Promise<readonly PeerBackups[]>;
  /** The bytes of a backup that another member has, until an abort. */
  readonly fetch: (from: string, name: string, signal: AbortSignal) => AsyncIterable<Uint8Array>;
  /** The cluster was restored, and starts nothing before it is released. */
  readonly isHeld: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** What this member knows of backups. */
export interface BackupKnowledge {
  readonly last: MadeBackup | undefined;
  readonly nextAtMs: number | undefined;
  readonly problem: string;
}

/** One that has just begun to lead waits so long, too: the leader before it has noticed by then, and broken off. */
export const LOOK_INTERVAL_MS = 5_000;
export const RETRY_MS = 5 * 60_000;
/** A backup from further ahead was made by a wrong clock, and says nothing of when the next one is due. */
const MAX_AHEAD_MS = 60_000;
/** A stop waits so long for what breaks off. */
const STOP_MS = 3_000;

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
  private last: MadeBackup | undefined;
  private problem = '';
  private failedAtMs = -Infinity;
  private leads = false;
  private stopped = false;
  private readonly sinceMs: number;
  private cancelLook: CancelTimer = () => undefined;
  private looking: Promise<void> | undefined;
  private underWay = new AbortController();

  constructor(private readonly modules: BackupManagerModules) {
    this.sinceMs = modules.clock.wallMs();
  }

  get knowledge(): BackupKnowledge {
    const nextAtMs = this.last === undefined ? undefined : this.modules.times.next(this.last.madeAtMs);
    return { last: this.last, nextAtMs, problem: this.problem };
  }

  start(): void {
    this.lookLater();
  }

  onLeadershipGained(): void {
    this.leads = true;
    if (this.looking === undefined) this.lookLater();
  }

  onLeadershipLost(): void {
    this.leads = false;
    const message = 'another coordinator leads now, and sees to the backup';
    this.underWay.abort(new BackupManagerError({ code: 'leadChanged' }, message));
  }

  /** Resolves when nothing is under way any more, or hangs. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.cancelLook();
    this.onLeadershipLost();
    const tooLong = new Promise<void>((resolve) => void this.modules.timers.after(STOP_MS, resolve));
    await Promise.race([this.looking, tooLong]);
  }

  private lookLater(): void {
    this.cancelLook();
    if (this.stopped) return;
    this.cancelLook = this.modules.timers.after(LOOK_INTERVAL_MS, () => {
      this.looking = this.look()
        .catch((error: unknown) => this.failed(error))
        .then(() => {
          this.looking = undefined;
          this.lookLater();
        });
    });
  }

  private async look(): Promise<void> {
    const { askOthers, isHeld, clock, store } = this.modules;
    const { leads } = this;
    const others = await askOthers();
    if (isHeld() || this.stopped) return;
    const nowMs = clock.wallMs();
    this.last ??= newestOf([await store.newest()], nowMs);
    const newest = newestOf([this.last, ...others.map(({ last }) => last)], nowMs);
    const hasFailedSince = (newest?.madeAtMs ?? -Infinity) <= this.failedAtMs;
    if (hasFailedSince && Math.abs(nowMs - this.failedAtMs) < RETRY_MS) return;
    if (leads && this.leads && this.dueAtMs(newest) <= nowMs) await this.attempt((signal) => this.make(signal));
    else if (newest !== undefined && newest.name !== this.last?.name) {
      const holders = others.filter(({ last }) => last?.name === newest.name).map(({ id }) => id);
      await this.attempt((signal) => this.copy(newest, holders, signal));
    } else if (others.every(({ problem }) => problem === '')) this.checkOverdue(newest, nowMs);
  }

  private dueAtMs(newest: MadeBackup | undefined): number {
    return newest === undefined ? this.sinceMs : (this.modules.times.next(newest.madeAtMs) ?? Infinity);
  }

  /** The leader has failed, or succeeded, by then. */
  private checkOverdue(newest: MadeBackup | undefined, nowMs: number): void {
    const dueAtMs = this.dueAtMs(newest);
    if (nowMs < dueAtMs + this.modules.timeoutMs + 2 * LOOK_INTERVAL_MS) return;
    const message = `no coordinator has made the backup of ${new Date(dueAtMs).toISOString()}: give the options of backups to all of them, and see that one leads`;
    this.failed(new BackupManagerError({ code: 'backupOverdue' }, message));
  }

  private async make(signal: AbortSignal): Promise<MadeBackup> {
    const { clock, clusterId, store, make, logger } = this.modules;
    const madeAtMs = Math.floor(clock.wallMs() / 1_000) * 1_000;
    const startedMs = clock.monotonicMs();
    const name = backupName(clusterId, madeAtMs);
    const sizeBytes = await store.store(name, make(), signal);
    const made = { name, madeAtMs, sizeBytes, durationMs: Math.round(clock.monotonicMs() - startedMs) };
    logger.info({ ...made }, 'a backup was made');
    return made;
  }

  private async copy(made: MadeBackup, holders: readonly string[], signal: AbortSignal): Promise<MadeBackup> {
    const { store, fetch, logger } = this.modules;
    if (!(await store.lacks(made))) return made;
    let failure: unknown;
    for (const from of holders) {
      try {
        await store.store(made.name, whole(fetch(from, made.name, signal), made.sizeBytes), signal);
        logger.info({ name: made.name, from }, 'a backup was copied');
        return made;
      } catch (error) {
        signal.throwIfAborted();
        failure = error;
      }
    }
    throw failure;
  }

  private async attempt(work: (signal: AbortSignal) => Promise<MadeBackup>): Promise<void> {
    const { timers, timeoutMs } = this.modules;
    const underWay = new AbortController();
    this.underWay = underWay;
    const cancel = timers.after(timeoutMs, () => {
      const message = `it took longer than ${formatDuration(timeoutMs)}: see what hangs, or raise --backup-timeout`;
      underWay.abort(new BackupManagerError({ code: 'backupTimedOut' }, message));
    });
    const working = work(underWay.signal);
    try {
      this.last = await Promise.race([working, abortOf(underWay.signal)]);
      this.problem = '';
    } catch (error) {
      this.failed(error);
    } finally {
      cancel();
      // What hangs keeps its place: there are never two at once.
      await working.catch(() => undefined);
    }
  }

  private failed(error: unknown): void {
    const { logger, clock } = this.modules;
    if (error instanceof BackupManagerError && error.facts.code === 'leadChanged') {
      logger.info({ error: error.message }, 'a backup was broken off');
      return;
    }
    this.failedAtMs = clock.wallMs();
    this.problem = error instanceof Error ? error.message : String(error);
    logger.error({ error }, `a backup failed, and is tried again in ${formatDuration(RETRY_MS)}`);
  }
}

function newestOf(backups: readonly (MadeBackup | undefined)[], nowMs: number): MadeBackup | undefined {
  return backups
    .filter((made) => made !== undefined && made.madeAtMs <= nowMs + MAX_AHEAD_MS)
    .reduce((newest, made) => ((made?.madeAtMs ?? 0) > (newest?.madeAtMs ?? 0) ? made : newest), undefined);
}

function abortOf(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
}

/** Throws at the end when these aren't all bytes. */
async function* whole(chunks: AsyncIterable<Uint8Array>, sizeBytes: number): AsyncGenerator<Uint8Array> {
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    yield chunk;
  }
  if (size === sizeBytes) return;
  const message = `the copy has ${size} bytes, and the backup ${sizeBytes}: another try gets it whole`;
  throw new BackupManagerError({ code: 'copyIncomplete' }, message);
}
