import { ValueStoreError } from '@synod/value-store';
import type { StoredObject, ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { AdoptedFolders } from './adopted-folders.js';
import type { StoreMonitor } from './store-monitor.js';

export interface SweeperModules extends Pick<Kernel, 'view' | 'clock' | 'timers' | 'logger'> {
  readonly monitor: Pick<StoreMonitor, 'usableStore' | 'noteRemoval'>;
  readonly adopted: Pick<AdoptedFolders, 'sweepKey' | 'list'>;
}

type Listing = AsyncIterable<StoredObject> | Iterable<StoredObject>;

const CHECK_INTERVAL_MS = 500;
const SWEEP_INTERVAL_MS = 3_600_000;
/** How soon a sweep follows a failed deletion or listing. The pause doubles with each sweep that fails. */
const FIRST_RETRY_MS = 10_000;
/** The longest such pause. The status reports the failure until a sweep succeeds. */
const LAST_RETRY_MS = 300_000;
/** The most dropped objects that wait for their deletion. A sweep finds the others. */
const MAX_WAITING = 100_000;
const PARALLEL_DELETIONS = 8;

/**
 * The leader task that deletes garbage from the store. It deletes what the state drops, and also sweeps the cluster's
 * folders whenever it may have missed something. A deletion may be late or repeated (ADR 0091).
 */
export class StoreSweeper implements LeaderTask {
  /** A restored cluster owns only a new folder, so it deletes nothing that the original needs. */
  readonly runsWhileHeld = true;
  readonly loops: readonly [LeaderLoop, LeaderLoop];
  private waiting: StoredObject[] = [];
  private nextSweepAtMs = 0;
  private retryMs = FIRST_RETRY_MS;
  private sweptKey = '';

  constructor(private readonly modules: SweeperModules) {
    this.loops = [new LeaderLoop(() => this.deleteDropped(), modules), new LeaderLoop(() => this.sweep(), modules)];
  }

  onLeadershipGained(): void {
    this.sweepSoon();
  }

  onLeadershipLost(): void {
    this.waiting = [];
    this.modules.monitor.noteRemoval(undefined);
  }

  /** Takes the objects that a log entry has dropped. */
  dropped(objects: readonly string[]): void {
    if (!this.loops[0].leading) return;
    for (const key of objects) {
      if (this.waiting.length < MAX_WAITING) this.waiting.push({ key });
      else this.sweepSoon();
    }
  }

  sweepSoon(): void {
    this.nextSweepAtMs = 0;
  }

  private deleteDropped(): number | Promise<number> {
    const { monitor, view } = this.modules;
    const store = monitor.usableStore;
    if (store === undefined || this.waiting.length === 0) return CHECK_INTERVAL_MS;
    // If the coordinator of a dropped upload has crashed, the store still has the parts of that upload.
    const folder = view.values.store()?.folder;
    const listings = [this.waiting.splice(0), folder === undefined ? [] : store.listUploads(folder)];
    return this.deleteFrom(store, listings, this.loops[0].stillLeading()).then(() => CHECK_INTERVAL_MS);
  }

  private sweep(): number | Promise<number> {
    const { monitor, adopted, view, clock } = this.modules;
    const store = monitor.usableStore;
    const settings = view.values.store();
    if (store === undefined || settings?.folder === undefined) {
      // A write that has timed out during an outage may still have created its object.
      this.sweepSoon();
      return CHECK_INTERVAL_MS;
    }
    const { folder, adoptedFolders, keepForMs } = settings;
    const key = `${folder} ${adopted.sweepKey}`;
    if (clock.monotonicMs() < this.nextSweepAtMs && key === this.sweptKey) return CHECK_INTERVAL_MS;
    // Only a sweep deletes the expired values in adopted folders, so a short retention needs more sweeps.
    const neededAfterMs = adoptedFolders.length === 0 ? Infinity : Math.max(keepForMs, FIRST_RETRY_MS);
    this.nextSweepAtMs = clock.monotonicMs() + Math.min(neededAfterMs, SWEEP_INTERVAL_MS);
    this.sweptKey = key;
    const listings = [store.list(folder), store.listUploads(folder), adopted.list(store)];
    return this.deleteFrom(store, listings, this.loops[1].stillLeading()).then((hasFailed) => {
      this.retryMs = hasFailed ? Math.min(2 * this.retryMs, LAST_RETRY_MS) : FIRST_RETRY_MS;
      if (!hasFailed) monitor.noteRemoval(undefined);
      return CHECK_INTERVAL_MS;
    });
  }

  /** Deletes the garbage in each listing, and resolves with true if the store has failed. */
  private async deleteFrom(store: ValueStore, listings: readonly Listing[], stillLeading: () => boolean) {
    let firstFailure: string | undefined;
    for (const objects of listings) {
      const failure = await this.deleteGarbage(store, objects, stillLeading);
      firstFailure ??= failure;
      if (!stillLeading()) return false;
    }
    if (firstFailure !== undefined) this.sweepAgain(firstFailure);
    return firstFailure !== undefined;
  }

  /**
   * Deletes the garbage among `objects`, and resolves with the store's first failure, if any. It continues after a
   * failed deletion, so that one object that can't be deleted doesn't keep all later ones in the store.
   */
  private async deleteGarbage(
    store: ValueStore,
    objects: Listing,
    stillLeading: () => boolean,
  ): Promise<string | undefined> {
    const { monitor, view } = this.modules;
    let failure: string | undefined;
    const noteFailure = (error: unknown): void => {
      if (!(error instanceof ValueStoreError)) throw error;
      failure ??= error.message;
    };
    const batch: StoredObject[] = [];
    const deleteBatch = () => Promise.all(batch.splice(0).map((object) => store.delete(object).catch(noteFailure)));
    try {
      for await (const object of objects) {
        if (!stillLeading()) return failure;
        if (monitor.usableStore === undefined) return failure ?? 'the store is unavailable';
        if (view.values.isGarbage(object.key)) batch.push(object);
        if (batch.length === PARALLEL_DELETIONS) await deleteBatch();
      }
    } catch (error) {
      noteFailure(error);
    }
    await deleteBatch();
    return failure;
  }

  /** Reports a failure, and plans the sweep that finds what was left. */
  private sweepAgain(failure: string): void {
    const { monitor, clock, logger } = this.modules;
    this.nextSweepAtMs = Math.min(this.nextSweepAtMs, clock.monotonicMs() + this.retryMs);
    monitor.noteRemoval(failure);
    logger.warn({ problem: failure }, 'could not remove unused values; the leader will retry');
  }
}
