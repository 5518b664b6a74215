import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { RpcError } from '@synod/rpc';
import type { Component } from '../../../kernel/components/component.js';
import type { Chunks } from '../archive/chunks.js';
import type { LogSource } from '../archive/copy-log.js';
import type { LogArchive } from '../archive/log-archive.js';
import { endOf, START } from '../archive/manifest.js';
import type { LogId, LogPositions } from '../archive/manifest.js';
import { CopyScheduler } from './copy-scheduler.js';
import type { CopyTask, TaskOutcome } from './copy-scheduler.js';

/** Says how much of a log a member has. */
export interface OfferedLog extends LogId {
  readonly queue: string;
  readonly end: LogPositions;
  readonly complete: boolean;
  readonly writtenAtMs: number;
}

export interface Offers {
  readonly logs: readonly OfferedLog[];
  /** True if the member had these logs before the watch began. */
  readonly isBacklog: boolean;
}

/** The archives of the other members. */
export interface OtherArchives {
  readonly memberIds: () => readonly string[];
  /** Yields all of a member's logs, and then each one that changes. */
  readonly watch: (memberId: string, signal: AbortSignal) => AsyncIterable<Offers>;
  readonly fetch: (memberId: string, id: LogId, from: LogPositions, endsOnly: boolean, signal: AbortSignal) => Chunks;
}

export interface LogReplicatorModules {
  readonly archive: Pick<LogArchive, 'settings' | 'index' | 'isDiskShort' | 'damagedLogs' | 'loaded' | 'copy'>;
  readonly others: OtherArchives;
  /** Resolves to true once this member's state and history are up to date, and to false if they aren't. */
  readonly catchUp: () => Promise<boolean>;
  readonly component: Component;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

type Fetch = OfferedLog & CopyTask & Pick<Offers, 'isBacklog'>;

interface Watch {
  readonly abort: AbortController;
  isOpen: boolean;
}

const TICK_MS = 1_000;
/** How long to leave a member alone that has refused a watch. */
const REFUSAL_PAUSE_MS = 5_000;
/** The least time between two requests for the others' whole lists. */
const RELIST_INTERVAL_MS = 30_000;

/**
 * Fetches every log that another member has and this one lacks, so that each member holds all of them. The same
 * comparison serves a log that grows, a member that was away, and one that starts with an empty disk.
 *
 * A log is fetched only if its job is known. So a member that still has a deleted job's output can't spread it.
 */
export class LogReplicator {
  private readonly fetches: CopyScheduler<Fetch>;
  private readonly watches = new Map<string, Watch>();
  private readonly pausedUntilMs = new Map<string, number>();
  /** True if an offered log may have been missed, so that the others must list their logs again. */
  private mustRelist = false;
  private listedAtMs = -Infinity;
  private knownDamagedLogs = 0;
  private cancelTick: CancelTimer | undefined;

  constructor(private readonly modules: LogReplicatorModules) {
    const limits = { maxTasks: modules.archive.settings.maxLogs, maxActive: 8, maxActivePerQueue: 2 };
    this.fetches = new CopyScheduler<Fetch>(limits, {
      isReachable: (memberId) => this.watches.get(memberId)?.isOpen === true,
      run: (task, signal) => this.fetch(task, signal),
      onGivenUp: () => (this.mustRelist = true),
    });
  }

  /** How many logs are known to be missing or behind. */
  get missingLogs(): number {
    return this.fetches.count;
  }

  /** True while this member fetches logs that the others had before it could watch them. */
  get isCatchingUp(): boolean {
    return this.fetches.some(({ isBacklog }) => isBacklog);
  }

  start(): void {
    this.cancelTick = this.modules.timers.every(TICK_MS, () => this.tick());
    this.tick();
  }

  stop(): void {
    this.cancelTick?.();
    this.closeWatches([]);
    this.fetches.clear();
  }

  private tick(): void {
    const { archive, others, clock } = this.modules;
    const nowMs = clock.monotonicMs();
    // The offer of a member that is gone may have replaced that of another one.
    if (this.fetches.removeUnreachable() > 0) this.mustRelist = true;
    if (archive.isDiskShort || archive.damagedLogs > this.knownDamagedLogs) this.mustRelist = true;
    this.knownDamagedLogs = archive.damagedLogs;
    if (this.mustRelist && !archive.isDiskShort && nowMs - this.listedAtMs >= RELIST_INTERVAL_MS) {
      this.mustRelist = false;
      this.listedAtMs = nowMs;
      this.closeWatches([]);
    }
    const memberIds = others.memberIds();
    this.closeWatches(memberIds);
    for (const [memberId, untilMs] of this.pausedUntilMs) if (nowMs >= untilMs) this.pausedUntilMs.delete(memberId);
    for (const memberId of memberIds) {
      if (!this.watches.has(memberId) && !this.pausedUntilMs.has(memberId)) void this.watch(memberId);
    }
    this.fetches.tick();
  }

  private closeWatches(except: readonly string[]): void {
    for (const [memberId, { abort }] of this.watches) {
      if (except.includes(memberId)) continue;
      abort.abort();
      this.watches.delete(memberId);
    }
  }

  /** Never rejects. The next tick opens a watch that has ended again. */
  private async watch(memberId: string): Promise<void> {
    const { archive, others, clock, logger, component } = this.modules;
    const watch = { abort: new AbortController(), isOpen: false };
    const { signal } = watch.abort;
    this.watches.set(memberId, watch);
    try {
      await archive.loaded();
      if (signal.aborted) return;
      for await (const { logs, isBacklog } of others.watch(memberId, signal)) {
        watch.isOpen = true;
        for (const log of logs) this.offered({ source: memberId, isBacklog, ...log });
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof RpcError)) return component.fail(error, `could not compare logs with ${memberId}`);
      logger.debug({ error, peer: memberId }, 'the archive of a member is unavailable');
      if (error.status !== 'UNAVAILABLE') this.pausedUntilMs.set(memberId, clock.monotonicMs() + REFUSAL_PAUSE_MS);
    } finally {
      if (this.watches.get(memberId) === watch) this.watches.delete(memberId);
    }
  }

  private offered(offer: Fetch): void {
    const waiting = this.fetches.get(offer);
    const isCovered = waiting !== undefined && !exceeds(offer, waiting);
    if (!isCovered && this.lacks(offer)) this.fetches.add(offer);
  }

  private lacks(offer: OfferedLog): boolean {
    const { archive, clock } = this.modules;
    const { keptForMs, isAgeExplicit } = archive.settings;
    if (isAgeExplicit && clock.wallMs() - offer.writtenAtMs > keptForMs) return false;
    const own = archive.index.get(offer);
    return exceeds(offer, { end: own === undefined ? START : endOf(own), complete: own?.complete ?? false });
  }

  private async fetch(task: Fetch, signal: AbortSignal): Promise<TaskOutcome> {
    const { archive, others, catchUp, logger, component } = this.modules;
    const { jobId, attempt, complete, writtenAtMs } = task;
    if (!this.lacks(task)) return 'done';
    const source: LogSource = {
      hasEnded: complete,
      writtenAtMs,
      read: (from, endsOnly, until) => others.fetch(task.source, { jobId, attempt }, from, endsOnly, until),
    };
    try {
      let outcome = await archive.copy(task, source, signal);
      if (outcome === 'unknownJob') {
        // Either the job is gone, or this member doesn't know it yet.
        if (!(await catchUp())) return 'failed';
        outcome = await archive.copy(task, source, signal);
      }
      return outcome === 'busy' ? 'again' : 'done';
    } catch (error) {
      if (error instanceof RpcError) logger.debug({ error, jobId, attempt }, 'the copy of a log was interrupted');
      else component.fail(error, `could not archive the output of ${jobId}`);
      return 'failed';
    }
  }
}

type Progress = Pick<OfferedLog, 'end' | 'complete'>;

/** Whether one copy of a log has something that another one lacks. */
function exceeds(copy: Progress, other: Progress): boolean {
  if (other.complete) return false;
  return copy.complete || copy.end.stdout > other.end.stdout || copy.end.stderr > other.end.stderr;
}
