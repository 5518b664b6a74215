import { setImmediate } from 'node:timers/promises';
import type { CancelTimer } from '@synod/base';
import { parseObjectName } from '@synod/jobs';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { StoreAccess } from './store-access.js';
import type { StoreMonitor } from './store-monitor.js';
import type { Loss } from './value-errors.js';

export interface LostValuesModules extends Pick<Kernel, 'view' | 'clock' | 'timers' | 'logger' | 'component'> {
  readonly monitor: Pick<StoreMonitor, 'usableStore' | 'probeFailure'>;
  readonly access: Pick<StoreAccess, 'confirm'>;
}

/** The most losses that a coordinator remembers. It finds further ones when these are repaired. */
export const MAX_LOST_VALUES = 100;
/** A census lists the whole store, so the pause after it grows with the number of objects, between these bounds. */
const PAUSE_PER_OBJECT_MS = 50;
const SHORTEST_PAUSE_MS = 10_000;
const LONGEST_PAUSE_MS = 3_600_000;
const STORE_POLL_MS = 500;

/**
 * Knows which stored values are missing or damaged, for the status. Every coordinator learns that from its downloads.
 * The leader also compares the store's listing with the state, which finds a missing value before a job needs it.
 */
export class LostValues implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly [LeaderLoop];
  private readonly byHash = new Map<string, { readonly object: string; readonly loss: Loss }>();
  private isRechecking = false;
  private cancel: CancelTimer | undefined;

  constructor(private readonly modules: LostValuesModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  start(): void {
    const { timers, component } = this.modules;
    this.cancel = timers.every(SHORTEST_PAUSE_MS, () => {
      this.forgetRepaired().catch((error: unknown) => component.fail(error));
    });
  }

  stop(): void {
    this.cancel?.();
  }

  /** Returns the lost objects that the state still names. */
  objects(): string[] {
    return [...this.byHash].flatMap(([sha256, { object }]) => (this.isNamed(sha256, object) ? [object] : []));
  }

  /** One value stands for all that share its object, so that a single lost object doesn't hide the others. */
  noteLost(sha256: string, object: string, loss: Loss): void {
    if (!this.byHash.has(sha256) && this.knowsLossOf(object)) return;
    if (this.byHash.size < MAX_LOST_VALUES) this.byHash.set(sha256, { object, loss });
  }

  noteIntact(sha256: string): void {
    this.byHash.delete(sha256);
  }

  private knowsLossOf(object: string): boolean {
    return [...this.byHash.values()].some((lost) => lost.object === object);
  }

  private isNamed(sha256: string, object: string): boolean {
    return this.modules.view.values.find(sha256)?.object === object;
  }

  /** A damaged object is not read again here, because it may be large. Its next download shows a repair. */
  private async forgetRepaired(): Promise<void> {
    const store = this.modules.monitor.usableStore;
    if (store === undefined || this.isRechecking) return;
    this.isRechecking = true;
    try {
      for (const [sha256, { object, loss }] of this.byHash) {
        const isRepaired = !this.isNamed(sha256, object) || (loss === 'missing' && (await store.has(object)));
        if (isRepaired) this.byHash.delete(sha256);
      }
    } catch (error) {
      // The monitor reports a store that fails.
      if (!(error instanceof ValueStoreError)) throw error;
    } finally {
      this.isRechecking = false;
    }
  }

  private async check(): Promise<number> {
    const { monitor, view, logger } = this.modules;
    const store = monitor.usableStore;
    // A store that takes no probe may be an outdated copy, in which values only seem to be missing.
    if (store === undefined || monitor.probeFailure !== undefined) return STORE_POLL_MS;
    let objects = view.values.usage().count;
    try {
      objects = Math.max(objects, await this.takeCensus(store, this.loops[0].stillLeading()));
    } catch (error) {
      if (!(error instanceof ValueStoreError)) throw error;
      logger.warn({ problem: error.message }, 'could not look for missing values; the leader will retry');
    }
    return Math.min(Math.max(objects * PAUSE_PER_OBJECT_MS, SHORTEST_PAUSE_MS), LONGEST_PAUSE_MS);
  }

  /** Notes the values that the store lacks, and resolves with the number of objects that it has listed. */
  private async takeCensus(store: ValueStore, stillLeading: () => boolean): Promise<number> {
    const { values } = this.modules.view;
    const census = values.startCensus();
    let listed = 0;
    for (const folder of values.folders()) {
      for await (const { key } of store.list(folder)) {
        if (!stillLeading()) return listed;
        census.noteListed(key);
        listed += 1;
      }
    }
    for (const slice of census.unlisted()) {
      for (const { sha256, object, isUsed } of slice) {
        if (!stillLeading() || this.byHash.size >= MAX_LOST_VALUES) return listed;
        // A backup names unused values that have since expired in the original cluster.
        const isExpected = isUsed || parseObjectName(object)?.folder === values.store()?.folder;
        if (isExpected && !this.knowsLossOf(object)) await this.noteIfMissing(store, sha256, object);
      }
      await setImmediate();
    }
    return listed;
  }

  /** The value may have been stored or dropped during the listing, or a directory may have been unmounted. */
  private async noteIfMissing(store: ValueStore, sha256: string, object: string): Promise<void> {
    const { access, logger } = this.modules;
    if (await store.has(object)) return;
    await access.confirm(store);
    if (!this.isNamed(sha256, object)) return;
    this.noteLost(sha256, object, 'missing');
    logger.error({ sha256, object }, 'a value is missing in the value store');
  }
}
