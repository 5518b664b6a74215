import type { LimitRecord, LimitSettings } from '../../records/queues/limit.js';
import { KeyCounts } from './key-counts.js';
import type { KeyRates } from './key-rates.js';
import { freePlaces, freeTokens, roomOfKey } from './limiter.js';
import type { Limiter } from './limiter.js';
import type { QueueEntry } from './queue-entry.js';
import type { QueueSetup } from './queue-setup.js';

/**
 * A named limit: the settings and counts that several queues share. It holds no jobs. Each queue offers the planner as
 * many jobs as the whole limit has room for, and the first job to start withdraws the others. So a queue that is paused
 * or has no workers takes nothing away from the other queues.
 */
export class LimitEntry implements Limiter {
  /** The limit's queues, sorted by name. */
  members: readonly QueueEntry[] = [];
  running = 0;
  private readonly runningByKey = new KeyCounts();

  constructor(
    readonly name: string,
    readonly setup: QueueSetup,
    readonly rates: KeyRates,
  ) {}

  get queues(): readonly string[] {
    return this.setup.members ?? [];
  }

  get settings(): LimitSettings {
    const { maxRunning, maxRunningPerKey, rate, ratePerKey } = this.setup.settings;
    return {
      queues: this.queues,
      maxRunning,
      maxRunningPerKey,
      ...(rate && { rate }),
      ...(ratePerKey && { ratePerKey }),
    };
  }

  /** Returns how many more jobs the limit allows to start at `timeMs`, or Infinity. */
  room(timeMs: number): number {
    return this.setup.isPaused ? 0 : Math.min(freePlaces(this), freeTokens(this, timeMs));
  }

  roomOfKey(key: string): number {
    return roomOfKey(this, key, this.runningWithKey(key));
  }

  runningWithKey(key: string): number {
    return this.runningByKey.of(key);
  }

  /** Whether the limit restricts the jobs with this key, or without a key, in any way other than by its own pause. */
  appliesTo(key: string | undefined): boolean {
    const { settings, rate } = this.setup;
    return settings.maxRunning > 0 || rate !== undefined || (key !== undefined && this.roomOfKey(key) < Infinity);
  }

  /** Counts jobs that have got or lost an active attempt. The caller must then call `settleKey`. */
  countRunning(key: string | undefined, change: number): void {
    this.running += change;
    if (key !== undefined) this.runningByKey.add(key, change);
  }

  /** Applies a small change in a key's room to its ready jobs in all queues. */
  settleKey(key: string): void {
    for (const member of this.members) member.keys?.settle(key);
  }

  toRecord(timeMs: number): LimitRecord {
    const { name, settings, running, setup } = this;
    return { name, settings, running, configuredKeys: setup.keys.size, ...setup.status(timeMs) };
  }
}
