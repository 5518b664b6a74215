import { ValueStoreError } from '@synod/value-store';
import type { StoredObject, ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { StoreMonitor } from './store-monitor.js';

export interface SweeperModules extends Pick<Kernel, 'view' | 'clock' | 'timers' | 'logger'> {
  readonly monitor: Pick<StoreMonitor, 'usableStore'>;
}

const CHECK_INTERVAL_MS = 500;
const SWEEP_INTERVAL_MS = 3_600_000;
/** The pause after the store has failed a deletion or a listing. */
const RETRY_MS = 10_000;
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
  private sweptFolders = '';

  constructor(private readonly modules: SweeperModules) {
    this.loops = [new LeaderLoop(() => this.deleteDropped(), modules), new LeaderLoop(() => this.sweep(), modules)];
  }

  onLeadershipGained(): void {
    this.sweepSoon();
  }

  onLeadershipLost(): void {
    this.waiting = [];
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
    const objects = this.waiting.splice(0);
    const stillLeading = this.loops[0].stillLeading();
    return this.guarded(async () => {
      await this.deleteGarbage(store, objects, stillLeading);
      // If the coordinator of a dropped upload has crashed, the store still has the parts of that upload.
      const folder = view.values.store()?.folder;
      if (folder !== undefined) await this.deleteGarbage(store, store.listUploads(folder), stillLeading);
    });
  }

  private sweep(): number | Promise<number> {
    const { monitor, view, clock } = this.modules;
    const store = monitor.usableStore;
    const settings = view.values.store();
    if (store === undefined || settings?.folder === undefined) {
      // A write that has timed out during an outage may still have created its object.
      this.sweepSoon();
      return CHECK_INTERVAL_MS;
    }
    const folders = [settings.folder, ...settings.adoptedFolders];
    if (clock.monotonicMs() < this.nextSweepAtMs && folders.join() === this.sweptFolders) return CHECK_INTERVAL_MS;
    this.nextSweepAtMs = clock.monotonicMs() + SWEEP_INTERVAL_MS;
    this.sweptFolders = folders.join();
    const stillLeading = this.loops[1].stillLeading();
    return this.guarded(async () => {
      for (const folder of folders) {
        await this.deleteGarbage(store, store.list(folder), stillLeading);
        await this.deleteGarbage(store, store.listUploads(folder), stillLeading);
      }
    });
  }

  private async deleteGarbage(
    store: ValueStore,
    objects: AsyncIterable<StoredObject> | Iterable<StoredObject>,
    stillLeading: () => boolean,
  ): Promise<void> {
    const batch: StoredObject[] = [];
    const deleteBatch = () => Promise.all(batch.splice(0).map((object) => store.delete(object)));
    for await (const object of objects) {
      if (!stillLeading()) return;
      if (this.modules.view.values.isGarbage(object.key)) batch.push(object);
      if (batch.length === PARALLEL_DELETIONS) await deleteBatch();
    }
    await deleteBatch();
  }

  /** Runs a pass, and resolves with the pause before the next one. After a failure, a sweep finds what was left. */
  private async guarded(pass: () => Promise<void>): Promise<number> {
    try {
      await pass();
      return CHECK_INTERVAL_MS;
    } catch (error) {
      this.sweepSoon();
      if (!(error instanceof ValueStoreError)) throw error;
      this.modules.logger.warn({ problem: error.message }, 'could not remove unused values; the leader will retry');
      return RETRY_MS;
    }
  }
}
